/*
 * Finds the "cluster's time", by which all nodes date their measurements.
 *
 * The history combines what the nodes have measured at the same moment
 * (history/span.h). With each node's own wall clock, one clock that is a minute off
 * would lay that node's passes over the other nodes' failures, and so hide an outage.
 * NTP cannot be relied on, for example just after a boot. So the nodes report their
 * clocks to each other (node_report.h), and each uses the time on which a majority
 * agrees, give or take 0.5 s. Without a majority, the cluster's time goes on with the
 * monotonic clock, and a node that has just booted adopts it from the node that has
 * known it longest.
 *
 * For example, at 10:00:00 somebody sets the clock of cc3 to 10:01:00. cc1 and cc2
 * still agree, so cc3 goes on dating its spans from 10:00:00, and notes an offset of
 * 60 s in them. history/merge.h later corrects the events of cc3 by that offset. If all
 * three clocks are set, the cluster's time follows them.
 *
 * The module changes no system clock, and does no I/O.
 */
#ifndef CMONHA_MEASUREMENT_CLUSTER_CLOCK_H
#define CMONHA_MEASUREMENT_CLUSTER_CLOCK_H

#include "measurement/node_report.h"

/* The cluster's time as one node knows it. The structure starts zeroed. */
struct cluster_clock {
	/*
	 * Adding this to clock_now() gives the cluster's time, in ms since the Epoch.
	 */
	int64_t base;
	/* This node's wall clock is this far ahead of the cluster's time. */
	int64_t offset;
	/* `base` was confirmed at this time. It is 0 while `base` is only a guess. */
	clock_ms_t since;
};

/*
 * Adjusts the clock by the reports of all `count` nodes. The report of this node, at
 * the position `self`, needs only its `own_base`.
 */
void cluster_clock_adjust(struct cluster_clock *clock,
    const struct node_report *reports, size_t count, size_t self, clock_ms_t now);

#endif
