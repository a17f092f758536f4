/*
 * Says in one sentence which controllers keep the cluster's data from users, by the
 * reasons that their checks report. `status --cluster` shows it for the present, and
 * the measurement records it with an outage. The module is pure.
 */
#ifndef CMONHA_HISTORY_FAULTS_H
#define CMONHA_HISTORY_FAULTS_H

#include "base/text.h"
#include "cluster/cluster.h"

/*
 * In both functions `reasons` has each node's reason_name(), "" if that is not known
 * yet, or NULL if the node does not answer.
 */

/* Returns whether too few controllers are left to elect a leader, if they have one at
 * all. */
bool faults_lack_majority(
    const struct cluster *cluster, const char *const reasons[static NODES_MAX]);

/*
 * Appends a text such as "cmon on cc2 is hung, cc3 is unreachable", or nothing if no
 * controller is at fault. `is` may also be "was".
 */
void faults_describe(struct text *text, const struct cluster *cluster,
    const char *const reasons[static NODES_MAX], bool lacks_majority, const char *is);

#endif
