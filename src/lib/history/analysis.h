/*
 * Analyzes a merged timeline to find its incidents, its outages, and what each node
 * did. The module is pure. The result is JSON, because another process makes it for the
 * check (summary.h).
 */
#ifndef CMONHA_HISTORY_ANALYSIS_H
#define CMONHA_HISTORY_ANALYSIS_H

#include "cluster/cluster.h"
#include "history/timeline.h"

/*
 * Returns a new object with everything that overlaps the time from `since` to `now`:
 *
 *	known_since_ms   when the records begin; 0: there are none
 *	served_since_ms  when users were last served again
 *	unserved_since_ms  when the ongoing outage began; or 0
 *	unserved_reason  what faults.h says of that outage; or null
 *	outages          a flat array: the begin and the end of each
 *	planned          the same for the outages that a drained node has caused
 *	unknown          the same for the times that no node has measured
 *	overflows        the beginning of each day that has lost records
 *	nodes            see state_timeline.h
 *	incidents        see incident.h; the latest `most`, the oldest first
 *	balanced         true with vip = none, and otherwise absent
 *	due_ms           when a drain expires, which changes this without an event; or 0
 */
json_t *analysis_make(const struct timeline *timeline, const struct cluster *cluster,
    int64_t since, int64_t now, size_t most);

#endif
