/*
 * The history of the cluster: the events of all nodes (host/event_log.h) as one list.
 * Pure; keeps nothing itself.
 */
#ifndef CMONHA_OVERVIEW_TIMELINE_H
#define CMONHA_OVERVIEW_TIMELINE_H

#include <jansson.h>
#include <time.h>

#include "base/text.h"

/*
 * Merges an array of the events of any nodes into a new one, the oldest first. What
 * several nodes have seen is one event, with their names in `seen_by` in place of
 * `observer`. An outage is cut to the time in which no other node is known to have
 * served. Each event gets `text`, a sentence; all strings are printable.
 */
json_t *timeline_merge(const json_t *events);

/*
 * The same of the latest events in a judgement (see judgement.h), the newest first,
 * with `witnesses`, a string, and what timeline_set_time() adds. `second` is the
 * present.
 */
json_t *timeline_make(const json_t *judged, int64_t second);

/* Appends a merged array as a table. */
void timeline_add_table(struct text *text, const json_t *timeline);

/*
 * Adds a moment in words: `machine` (ISO 8601) and `people`, of that second since the
 * Epoch, in UTC; and `duration`, so many milliseconds.
 */
void timeline_set_time(json_t *object, time_t second, json_int_t ago);

#endif
