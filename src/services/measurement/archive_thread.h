/*
 * The second thread of the history service, our daemon on each node that records
 * whether users are served. The main thread sends test requests through the virtual IP,
 * and joins equal results into "spans" of time (history/span.h). This thread does the
 * work that may block for long:
 *
 *  - It stores this node's spans, and its events such as a move of the virtual IP, in
 *    the "archive" on disk (history/records.h).
 *  - It copies the other nodes' records into that archive (replication.h).
 *  - It writes the "summary" of the last month for the status page (history/summary.h).
 *
 * The main thread only leaves copies of its data for this thread. So a slow disk or a
 * slow node delays no test request. Such a delay would leave a gap in the history.
 */
#ifndef CMONHA_MEASUREMENT_ARCHIVE_THREAD_H
#define CMONHA_MEASUREMENT_ARCHIVE_THREAD_H

#include "measurement/node_report.h"
#include "plan/applied.h"

/* Starts the thread, or ends the process if that fails. */
void archive_thread_start(void);

/*
 * Passes the thread a copy of a span that has ended, as made by span_to_json(). The
 * span is dropped if 1000 are waiting already.
 */
void archive_thread_add(const json_t *record);

/*
 * Passes the thread a copy of the present state, and wakes it. `applied` is the
 * configuration in effect. `reports` has an entry for every node, including this one,
 * with the span that it is measuring. Adding `base` to the monotonic clock_now() gives
 * the time that the nodes agree on (cluster_clock.h).
 *
 * Returns 0 if the thread keeps up. If it has left such a copy uncollected for 30 s,
 * the summary is outdated, and the result says since when, by clock_now().
 */
clock_ms_t archive_thread_update(
    const struct applied *applied, const struct node_report *reports, int64_t base);

#endif
