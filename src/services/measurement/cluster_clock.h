/*
 * The time by which all nodes date their measurements. The cluster's time is that of
 * the majority of their clocks, and advances with the monotonic clock while there is no
 * majority. The functions are pure.
 */
#ifndef CMONHA_MEASUREMENT_CLUSTER_CLOCK_H
#define CMONHA_MEASUREMENT_CLUSTER_CLOCK_H

#include "measurement/node_report.h"

/* The cluster's time as one node knows it. The structure starts zeroed. */
struct cluster_clock {
	int64_t base;   /* the cluster's time minus clock_now(), in ms */
	int64_t offset; /* this node's wall clock minus the cluster's time */
	/* When `base` was first confirmed; 0 while it is only this node's guess. */
	clock_ms_t since;
};

/*
 * Adjusts the clock by a report of each of the `count` nodes. The report of `self`
 * needs only its `own_base`.
 */
void cluster_clock_adjust(struct cluster_clock *clock,
    const struct node_report *reports, size_t count, size_t self, clock_ms_t now);

#endif
