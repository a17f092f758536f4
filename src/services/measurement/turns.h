/*
 * Decides when a node takes its next sample. While all is well the nodes take turns, so
 * that the cluster is measured once a second at a third of the cost. The functions are
 * pure.
 */
#ifndef CMONHA_MEASUREMENT_TURNS_H
#define CMONHA_MEASUREMENT_TURNS_H

#include "measurement/node_report.h"

/*
 * Returns how many milliseconds after the sample at `time`, by the cluster's clock, the
 * next one is due. The reports have each node's current span. `is_undecided` says that
 * a sample has no result yet.
 */
int turns_find_pause(const struct node_report *reports, size_t count, size_t self,
    int64_t time, bool is_undecided);

#endif
