/*
 * The time by which all nodes date their measurements. It is that of the majority of
 * their clocks, and runs with the monotonic clock while they disagree. The functions
 * are pure.
 */
#ifndef CMONHA_MEASUREMENT_CLUSTER_CLOCK_H
#define CMONHA_MEASUREMENT_CLUSTER_CLOCK_H

#include "measurement/node_report.h"

/* This structure starts zeroed. */
struct cluster_clock {
	int64_t base;   /* add it to clock_now() to get the cluster's time */
	int64_t offset; /* how far this node's own clock is ahead of that */
	/*
	 * This is when the base was first confirmed, or 0 while it is only this node's
	 * guess.
	 */
	clock_ms_t since;
};

/*
 * Takes a report of each of the `count` nodes. The report of `self` needs only its
 * `own_base`.
 */
void cluster_clock_adjust(struct cluster_clock *clock,
    const struct node_report *reports, size_t count, size_t self, clock_ms_t now);

#endif
