/*
 * The second thread of the history service, which does all that may block. It stores
 * this node's spans and events in the archive (history/records.h), copies the other
 * nodes' records (replication.h), and writes the summary (history/summary.h).
 *
 * The main thread only leaves copies of its data for this thread. So a slow disk or a
 * slow node delays no measurement, which would look like a gap in the history.
 */
#ifndef CMONHA_MEASUREMENT_ARCHIVE_THREAD_H
#define CMONHA_MEASUREMENT_ARCHIVE_THREAD_H

#include "measurement/node_report.h"
#include "plan/applied.h"

/* Starts the thread, or ends the process if that fails. */
void archive_thread_start(void);

/* Passes the thread a copy of a span that has ended. */
void archive_thread_add(const json_t *record);

/*
 * Passes the thread a copy of the present state, and wakes it. `reports` has the
 * current span of every node, including this one, and `base` is that of
 * cluster_clock.h. If the thread has not collected its data for 30 s, the summary is
 * outdated, and the result says since when, by clock_now(). Otherwise the result is 0.
 */
clock_ms_t archive_thread_update(
    const struct applied *applied, const struct node_report *reports, int64_t base);

#endif
