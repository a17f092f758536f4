/*
 * Decides when this node takes its next "sample": a test request through the virtual
 * IP, which shows whether users are served (samples.h). With each sample, the node also
 * fetches a report from every node, which has that node's latest result
 * (node_report.h).
 *
 * To notice short outages, the cluster must be measured once a second. If every node
 * did so, three nodes would make three TLS connections a second to learn the same
 * thing. If only one node measured, the measurement would fail together with that node.
 * So the nodes take turns while all is well, and each measures once a second while any
 * of them has a failure. They need not negotiate the turns: each derives its own from
 * its position in the cluster's configuration, and from a clock on which all nodes
 * agree (cluster_clock.h).
 *
 * For example, cc1 takes samples at 10:00:00 and 10:00:03, cc2 at 10:00:01 and
 * 10:00:04, and cc3 at 10:00:02 and 10:00:05. The sample of cc2 at 10:00:04 fails. The
 * other nodes see that in the reports of their next samples. From then on all three
 * measure every second, a third of a second apart, until all succeed again. A closed
 * port or a defect that a node reports in itself may last for days, so these two keep
 * up the faster rate for only 10 s.
 *
 * The others leave no turn for a node that does not report, or for one outside the
 * virtual IP's subnet that has never been able to connect. There are at most three
 * turns, so with more nodes several measure in the same second. The module does no I/O.
 */
#ifndef CMONHA_MEASUREMENT_TURNS_H
#define CMONHA_MEASUREMENT_TURNS_H

#include "measurement/node_report.h"

/*
 * Returns how many milliseconds after the sample at `time` the next one is due. `time`
 * is in milliseconds, by the agreed clock. `reports` has an entry for each of the
 * `count` nodes, of which only `span`, the latest result, is used. This node has the
 * index `self`. `is_undecided` says that a sample of this node has no result yet, which
 * is treated like a failure.
 */
int turns_find_pause(const struct node_report *reports, size_t count, size_t self,
    int64_t time, bool is_undecided);

#endif
