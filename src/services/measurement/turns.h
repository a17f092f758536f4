/*
 * Decides when this node takes its next sample (samples.h).
 *
 * To notice short outages, the cluster must be measured once a second. If every node
 * did so, three nodes would make three TLS connections a second to learn the same
 * thing. If only one node measured, the measurement would fail together with that node.
 * So the nodes take turns while all is well, and each measures once a second while any
 * of them has a failure. They need no messages for that: each derives its turn from its
 * position in the cluster file, and from the cluster's clock (cluster_clock.h).
 *
 * For example, cc1 takes samples at 10:00:00 and 10:00:03, cc2 at 10:00:01 and
 * 10:00:04, and cc3 at 10:00:02 and 10:00:05. The sample of cc2 at 10:00:04 fails. The
 * other nodes see that in the reports of their next samples. From then on all three
 * measure every second, a third of a second apart, until all pass again.
 *
 * A node that is silent has no turn, and neither has one that never could connect. More
 * than three nodes share the three turns. The module does no I/O.
 */
#ifndef CMONHA_MEASUREMENT_TURNS_H
#define CMONHA_MEASUREMENT_TURNS_H

#include "measurement/node_report.h"

/*
 * Returns how many milliseconds after the sample at `time` the next one is due. `time`
 * is by the cluster's clock. The reports of the `count` nodes have each node's current
 * span, and this node has the position `self`. `is_undecided` says that a sample of
 * this node has no result yet, which is treated like a failure.
 */
int turns_find_pause(const struct node_report *reports, size_t count, size_t self,
    int64_t time, bool is_undecided);

#endif
