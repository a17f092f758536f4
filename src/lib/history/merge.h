/* Makes one history of the records of all nodes. The module is pure. */
#ifndef CMONHA_HISTORY_MERGE_H
#define CMONHA_HISTORY_MERGE_H

#include "history/timeline.h"

/*
 * Call this once, after the last record was added. It corrects the times of events by
 * the offsets of the nodes' clocks and sorts them. What several nodes have seen becomes
 * one event. It finds the phases, and adds an event for each outage that has ended.
 */
void merge_timeline(struct timeline *timeline);

#endif
