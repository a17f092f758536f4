/*
 * Says in one sentence which controllers keep the cluster's data from users. `status
 * --cluster` shows that sentence for the present, and the measurement stores it with a
 * failed span (span.h), so that the history can explain the outage in the same words.
 * The sentence has no influence on whether there is an outage.
 *
 * For example, the health check of cc1 reports "follower", that of cc2 reports
 * "time-out", and cc3 does not answer. Only cc1 can still vote, so the sentence is "the
 * majority is lost, since cmon on cc2 is hung, cc3 is unreachable".
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_FAULTS_H
#define CMONHA_HISTORY_FAULTS_H

#include "base/text.h"
#include "cluster/cluster.h"

/*
 * In both functions, `reasons` has an entry for each node of the cluster file. It is
 * the reason_name() that the node's health check reports, "" if that is not known yet,
 * or NULL if the node does not answer.
 */

/*
 * Returns whether too few controllers are left to elect a leader. Controllers count as
 * electing one only if a check reports "follower" or "no-quorum", so a pool never lacks
 * a majority.
 */
bool faults_lack_majority(
    const struct cluster *cluster, const char *const reasons[static NODES_MAX]);

/*
 * Appends a text such as "cmon on cc2 is hung, cc3 is unreachable", or nothing if no
 * controller is at fault. `is` is the verb to use, "is" or "was".
 */
void faults_describe(struct text *text, const struct cluster *cluster,
    const char *const reasons[static NODES_MAX], bool lacks_majority, const char *is);

#endif
