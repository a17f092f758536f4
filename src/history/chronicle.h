/*
 * What a merged timeline means: its incidents, its outages, and what each node did.
 * Pure. The result is JSON, because another process makes it for the check (summary.h).
 */
#ifndef CMONHA_HISTORY_CHRONICLE_H
#define CMONHA_HISTORY_CHRONICLE_H

#include "cluster/cluster.h"
#include "history/timeline.h"

/*
 * A new object, of what reaches into the time from `since` to `now`:
 *
 *	known_since_ms   when the records begin; 0: there are none
 *	served_since_ms  when users were last served again
 *	unserved_since_ms  when the outage began that lasts; or 0
 *	outages          a flat array: the begin and the end of each
 *	planned          the same of those that planned work has caused
 *	unknown          the same of the times that no node has measured
 *	overflows        the beginning of each day that has lost records
 *	nodes            of lanes.h
 *	incidents        of incident.h; the latest `most`, the oldest first
 *	due_ms           when it changes without an event, as a drain expires; or 0
 */
json_t *chronicle_make(const struct timeline *timeline, const struct cluster *cluster,
    int64_t since, int64_t now, size_t most);

#endif
