/*
 * The thread that stores the spans, copies the other nodes' records and writes the
 * summary. A slow disk or a slow node therefore delays no measurement.
 */
#ifndef CMONHA_MEASUREMENT_ARCHIVE_THREAD_H
#define CMONHA_MEASUREMENT_ARCHIVE_THREAD_H

#include "measurement/node_report.h"
#include "plan/applied.h"

void archive_thread_start(void);

/* Passes the thread a copy of a span that has ended. */
void archive_thread_add(const json_t *record);

/*
 * Passes the thread a copy of the present state: each node's report with the span that
 * it is measuring, this node's included. Returns since when the summary has been
 * overdue, by clock_now(), or 0 if it is not.
 */
clock_ms_t archive_thread_update(
    const struct applied *applied, const struct node_report *reports, int64_t base);

#endif
