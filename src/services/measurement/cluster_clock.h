/*
 * Finds the "cluster's time", a clock on which all nodes agree. Each node sends test
 * requests through the virtual IP, and dates the results by this clock.
 *
 * To find outages, the results of all nodes for the same moment are compared, and one
 * node's success outweighs the others' failures (history/span.h). If each node used its
 * own wall clock, one clock that is a minute off would shift that node's successes into
 * the time of an outage, and so hide it. NTP cannot be relied on, for example just
 * after a boot. So the nodes report their clocks to each other (node_report.h), and
 * each uses the time on which a majority agrees, give or take 0.5 s. Without a
 * majority, each node advances the cluster's time by its monotonic clock. A node that
 * has just booted then adopts that time from the node that has known it longest.
 *
 * For example, at 10:00:00 somebody sets the clock of cc3 to 10:01:00. cc1 and cc2
 * still agree, so cc3 goes on dating its results from 10:00:00, and notes an offset of
 * 60 s in them. history/merge.h later subtracts that offset from the other records of
 * cc3, which are dated by its wall clock. If all three clocks are set, the cluster's
 * time follows them.
 *
 * The module changes no system clock, and does no I/O.
 */
#ifndef CMONHA_MEASUREMENT_CLUSTER_CLOCK_H
#define CMONHA_MEASUREMENT_CLUSTER_CLOCK_H

#include "measurement/node_report.h"

/* The cluster's time as one node knows it. The structure starts zeroed. */
struct cluster_clock {
	/*
	 * Adding this to the monotonic clock_now() gives the cluster's time, in ms
	 * since the Epoch.
	 */
	int64_t base;
	/*
	 * This node's wall clock is this many milliseconds ahead of the cluster's time.
	 */
	int64_t offset;
	/*
	 * At this time, by clock_now(), `base` was taken from a majority or from
	 * another node. It is 0 while `base` rests only on this node's wall clock.
	 */
	clock_ms_t since;
};

/*
 * Adjusts the clock by the reports of all `count` nodes. The report of this node, at
 * the position `self`, needs only its `own_base`, which is its wall clock minus
 * clock_now(). `now` is clock_now().
 */
void cluster_clock_adjust(struct cluster_clock *clock,
    const struct node_report *reports, size_t count, size_t self, clock_ms_t now);

#endif
