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
 * the virtual IP moves, an outage ends, and another leader is elected. An administrator
 * wants one line for all of that. Taking the first event for the cause is not enough,
 * because a node that shuts down stops leading before it is lost. So the module replays
 * the events (state_timeline.h), and applies these rules:
 *
 *  - Events form a group while they are at most 10 s apart, or fall into the same
 *    outage, give or take 3 s. A group has at most one outage.
 *  - The group's first event is its cause, until a more fundamental event of the same
 *    node follows. The loss of a node ranks above a change of the leader, and that
 *    above a move of the virtual IP. An "apply", the command that installs a new
 *    configuration, remains the cause unless a loss or a change of the leader follows.
 *  - An administrator "drains" a node to move its users away before maintenance. What
 *    happens to that node during the drain is planned, and all such groups of one drain
 *    become one incident. An outage is planned only if it follows from the drain
 *    itself, or from an event of the drained node.
 *  - An apply that has no consequences is not reported.
 *
 * For example, cc1 is the leader and has the virtual IP. It is drained at 10:00:00, and
 * cc2 takes the address at 10:00:01. At 10:02:00 cc1 reboots, and users wait for 5 s
 * until cc3 is elected. The drain is ended at 10:05:00. These are two groups but one
 * incident, with a planned outage of 5 s: "cc1 was drained by root; then cc1 was down;
 * leader cc1 -> cc3; virtual IP cc1 -> cc2", and so on. Had cc2 failed during that
 * drain, its failure would have been a separate incident, and not planned.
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
 *   served_since_ms    when users were last served again
 *   unserved_since_ms  when the ongoing outage began, or 0 if there is none
 *   unserved_reason    which nodes are at fault in that outage (faults.h), or null
 *   outages            a flat array with the begin and the end of each outage
 *   planned            such an array of the outages that drained nodes have caused
 *   unknown            such an array of the times that no node could judge
 *   overflows          the beginning of each day that had too many records to keep
 *   nodes              when each node was in which state; see state_timeline_end()
 *   incidents          the latest `most` incidents (incident.h), the oldest first
 *   balanced           true if an external load balancer replaces the virtual IP
 *                      (vip = none), and otherwise absent
 *   due_ms             when the next drain expires, or 0; the analysis then changes
 *                      without any new record
 */
json_t *analysis_make(const struct timeline *timeline, const struct cluster *cluster,
    int64_t since, int64_t now, size_t most);

#endif
