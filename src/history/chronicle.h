/*
 * What a merged timeline means: its incidents, its outages, and what each node did.
 * Pure. The result is JSON, because the watcher makes it for the check (summary.h).
 */
#ifndef CMONHA_HISTORY_CHRONICLE_H
#define CMONHA_HISTORY_CHRONICLE_H

#include "cluster/cluster.h"
#include "history/timeline.h"

/*
 * A new object, of what reaches into the time from `since` to `now`:
 *
 *	known_since_ms   when the records begin; 0: there are none
 *	served_since_ms  the end of the last outage, or else the same
 *	outages          a flat array: the begin and the end of each
 *	planned          the same of those that planned work has caused
 *	nodes            of lanes.h
 *	incidents        of incident.h; the latest `most`, the oldest first
 *	due_ms           when it changes without an event, as a drain expires; or 0
 */
json_t *chronicle_make(const struct timeline *timeline, const struct cluster *cluster,
    int64_t since, int64_t now, size_t most);

#endif
