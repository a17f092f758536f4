/*
 * The archive: the events and the measured spans of all nodes, as this node keeps them.
 * Each type has a file for each day in UTC, in the format of host/event_log.h. Every
 * node copies what the others have (measurement/replication.h), so no record is lost
 * with its node.
 *
 * A day has a limit of its own, so that a night of flapping cannot push out the months
 * before it. The oldest days go when all are too large, and never by the clock, which
 * may be wrong.
 */
#ifndef CMONHA_HISTORY_RECORDS_H
#define CMONHA_HISTORY_RECORDS_H

#include "history/timeline.h"
#include "host/event_log.h"

#define DAY_MS INT64_C(86400000)

/*
 * Ten nodes that each record 100 events a day need 15 MB for 90 days. Spans get half as
 * much.
 */
#define RECORDS_LIMIT     (16 << 20)
#define RECORDS_DAY_LIMIT (512 << 10)
/* A reader requests at most this many pages, twice as many as a full archive has. */
#define RECORDS_PAGES_MAX 256

/* Each type has its own files and its own limit. */
enum record_type { RECORD_EVENT, RECORD_SPAN, RECORD_TYPES };

/*
 * Keeps those records of the array that the machine below `root` lacks. Returns whether
 * there were any. While the disk is full, those of today and yesterday are kept in
 * memory.
 */
bool records_add(const char *root, enum record_type type, const json_t *events);

/*
 * Does the same with the machine's own logs from that time on, and with what is in
 * memory.
 */
bool records_add_own(const char *root, int64_t since);

/* Reads the archive and what has yet to reach it. A record may come more than once. */
void records_read_all(const char *root, struct timeline *timeline);

/*
 * Returns {events or spans, next_ms} for json_decref(): each record from that time on
 * once, for one or more whole days, and below 1 MiB in all. `next_ms` is where the rest
 * begins, if there is one.
 */
json_t *records_read_page(const char *root, enum record_type type, int64_t since);

/*
 * Returns a new array with {since_ms, sum} for each day, the oldest first. Two nodes
 * have the same sum for a day if they have the same records of it.
 */
json_t *records_list_days(const char *root, enum record_type type);

/*
 * Returns {events or spans, days} for json_decref(): what may have yet to reach the
 * archive, and the list of days. A check serves it for a page's path with this suffix.
 */
json_t *records_read_index(const char *root, enum record_type type);
#define RECORDS_INDEX_SUFFIX "&days"

/* Adds the record to a set, which is an object, and returns whether it is new. */
bool records_remember(json_t *known, const json_t *event);

/* Returns the path at which a check serves that page. The caller frees it. */
char *records_page_path(enum record_type type, int64_t since);

/* Returns the array of a page, or NULL if it has none. */
json_t *records_of_page(const json_t *page, enum record_type type);

#endif
