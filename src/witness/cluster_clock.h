/*
 * The time by which all nodes date their measurements. It is that of the majority of
 * their clocks, and runs with the monotonic clock while they disagree. Pure.
 */
#ifndef CMONHA_WITNESS_CLUSTER_CLOCK_H
#define CMONHA_WITNESS_CLUSTER_CLOCK_H

#include "witness/node_report.h"

/* Zeroed at first. */
struct cluster_clock {
	int64_t base;     /* add it to clock_now() to get the cluster's time */
	int64_t offset;   /* how far this node's own clock is ahead of that */
	clock_ms_t since; /* when the base was first confirmed; 0: it is only this
			     node's guess */
};

/* Takes a report of each of the `count` nodes. That of `self` needs only its
 * `own_base`. */
void cluster_clock_adjust(struct cluster_clock *clock,
    const struct node_report *reports, size_t count, size_t self, clock_ms_t now);

#endif
