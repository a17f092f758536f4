/*
 * Makes one history of the records of all nodes. There are two types of record. An
 * "event" is one change that a node has seen, such as a move of the virtual IP. A
 * "span" is a stretch of time in which a node's test requests through the virtual IP
 * all had the same result (span.h).
 *
 * Sorting the records by time is not enough. Every node keeps copies of the other
 * nodes' records, so one record arrives several times. Several nodes record the same
 * change, each at its own moment. And a node dates its events by its own clock, which
 * may be wrong, so an effect could come before its cause.
 *
 * For example, cc1 fails at 10:00:00. cc2 records the loss at 10:00:01. The clock of
 * cc3 is a minute ahead, so cc3 records it at 10:01:02. The nodes compare their clocks,
 * and cc3 has noted in its spans how far its own was off. The merge subtracts that
 * offset, which moves the event of cc3 to 10:00:02. The two events are now within 5 s
 * of each other, and become one event at 10:00:01, seen by cc2 and cc3.
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_MERGE_H
#define CMONHA_HISTORY_MERGE_H

#include "history/timeline.h"

/*
 * Drops the copies, corrects the times, and unites what several nodes have seen. It
 * also combines the spans of all nodes into "phases" in which users were served, were
 * not served, or that is unknown (phases.h). For each phase without service that has
 * ended, it adds an outage event. All of this changes `timeline`, which holds the
 * records (timeline.h). Call it once, after the last record was added.
 */
void merge_timeline(struct timeline *timeline);

#endif
