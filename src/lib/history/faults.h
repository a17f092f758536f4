/*
 * Makes one sentence that names the faulty controllers, to explain why users get no
 * data. A controller is ClusterControl's daemon cmon on one node. In CMON HA,
 * ClusterControl's own clustering, a majority of the controllers elects a leader, and
 * only that leader serves the data.
 *
 * `cmonha-ui status --cluster` shows the sentence for the present. Each node also tests
 * the virtual IP with requests, and stores the sentence with the record of a failure
 * (span.h), so that the history can later explain the outage in the same words. The
 * sentence only explains; it has no influence on whether a time counts as an outage.
 *
 * The input comes from the health checks: our daemon cmonhachk on each node, which sums
 * up the state of its node's controller in one word. For example, the health check of
 * cc1 reports "follower", that of cc2 reports "time-out", and cc3 does not answer. Only
 * cc1 can still vote, so the sentence is "the majority is lost, since cmon on cc2 is
 * hung, cc3 is unreachable".
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_FAULTS_H
#define CMONHA_HISTORY_FAULTS_H

#include "base/text.h"
#include "cluster/cluster.h"

/*
 * In both functions, `reasons` has an entry for each node, in the order of
 * cluster->nodes. It is the word that the node's health check reports (reason_name() in
 * clustercontrol/verdict.h), "" if that is not known yet, or NULL if the node does not
 * answer. The words "", "leader", "follower", "serving" and "no-quorum" are no fault of
 * that node. Any other word is a fault, and so is NULL.
 */

/*
 * Returns whether too few controllers are left to elect a leader. That is so if a
 * health check reports "no-quorum". It is also so if one reports "follower", while at
 * least half of the controllers are stopped, hung or unreachable. Only those two words
 * show that the controllers hold elections at all. Controllers that work side by side
 * without a leader (a "pool") report neither, so for them the result is always false.
 */
bool faults_lack_majority(
    const struct cluster *cluster, const char *const reasons[static NODES_MAX]);

/*
 * Appends a text such as "cmon on cc2 is hung, cc3 is unreachable", or nothing if no
 * controller is at fault. If `lacks_majority`, the result of faults_lack_majority(), is
 * true, the text begins with "the majority is lost", even if no controller is named.
 * `is` is the verb to use, "is" or "was".
 */
void faults_describe(struct text *text, const struct cluster *cluster,
    const char *const reasons[static NODES_MAX], bool lacks_majority, const char *is);

#endif
