/*
 * Finds the incidents in the cluster's history, and decides for each what has caused it
 * and whether it was planned. The input is a timeline, in which merge.h has put the
 * records of all nodes into one order. An "event" is one recorded change, and an
 * "outage" is a time in which users were not served. An "incident" is a group of
 * related events. It need not include an outage.
 *
 * One failure leaves many events. Suppose that a node loses power while it is the
 * leader, which means that ClusterControl has elected its daemon cmon to serve the data
 * (this is unrelated to VRRP). The leader goes, the node stops answering and is "lost",
 * an outage begins and ends, the virtual IP moves, and another leader is elected. An
 * administrator wants one line for all of that. Taking the first event for the cause is
 * not enough, because a node that shuts down stops leading before it is lost. So the
 * module replays the events (state_timeline.h), and applies these rules:
 *
 *  - An event joins the present group if it comes at most 10 s after the previous
 *    event. Once the group has an outage, it takes events only until 3 s after that
 *    outage. A second outage always begins a new group.
 *  - Each event concerns one node. A change of the leader, or a move of the virtual IP,
 *    concerns the node that has lost that role. The group's first event is its cause,
 *    until a more fundamental event of the same node follows. The loss of a node ranks
 *    above a change of the leader, and that above a move of the virtual IP.
 *  - An "apply", the command that installs a new configuration, is the cause if it
 *    comes first. The loss of any node, or a change of the leader, replaces it.
 *  - An administrator "drains" a node to move its users away before maintenance, for a
 *    limited time. What happens to that node during the drain is planned, and all such
 *    groups of one drain become one incident. An outage is planned only if the cause of
 *    its group is the drain, or an event of the drained node.
 *  - A group that has only applies, and no outage, is not reported.
 *
 * For example, cc1 is the leader and has the virtual IP. It is drained at 10:00:00, and
 * cc2 takes the address at 10:00:01. At 10:02:00 cc1 reboots, and users wait for 5 s
 * until cc3 is elected. The end of the drain, at 10:05:00, harms nobody and so belongs
 * to no group. The groups of 10:00 and 10:02 become one incident, with a planned outage
 * of 5 s: "cc1 was drained by root; then cc1 was down; leader cc1 -> cc3; virtual IP
 * cc1 -> cc2", and so on. Had cc2 failed during that drain, its failure would have been
 * a separate incident, and not planned.
 *
 * The module does no I/O. The result is JSON, because it passes between two processes
 * (summary.h): our daemon that records the history makes it, and cmonhachk shows it on
 * its status pages.
 */
#ifndef CMONHA_HISTORY_ANALYSIS_H
#define CMONHA_HISTORY_ANALYSIS_H

#include "cluster/cluster.h"
#include "history/timeline.h"

/*
 * Returns a new object with everything that overlaps the time from `since` to `now`.
 * `cluster` is the cluster's configuration, and `most` limits the number of incidents.
 * Times are milliseconds since the Epoch.
 *
 *   known_since_ms     when the records begin, or 0 if there are none
 *   served_since_ms    since when users have been served without an outage
 *   unserved_since_ms  when the ongoing outage began, or 0 if there is none
 *   unserved_reason    a sentence on the faulty nodes in that outage (faults.h), or
 * null outages            a flat array with the begin and the end of each outage
 *   planned            such an array of those `outages` that drained nodes have caused
 *   unknown            such an array of the times that no node could judge
 *   overflows          the beginning of each day that lacks some records, since it was
 * full nodes              when each node was in which state; see state_timeline_end()
 *   incidents          the latest `most` incidents (incident.h) with downtime, and as
 *                      many without, the oldest first
 *   balanced           true if an external load balancer replaces the virtual IP
 *                      (vip = none), and otherwise absent
 *   due_ms             when the next drain expires, or 0; the analysis then changes
 *                      without any new record
 */
json_t *analysis_make(const struct timeline *timeline, const struct cluster *cluster,
    int64_t since, int64_t now, size_t most);

#endif
