/*
 * Checks from their /status whether the nodes work as one cluster. That check is the
 * last step of `apply --cluster`.
 */
#ifndef CMONHA_REMOTE_AGREEMENT_H
#define CMONHA_REMOTE_AGREEMENT_H

#include "overview/query.h"

/* Returns whether the node reports the settings of this cluster file. */
bool agreement_has_settings(const struct cluster *cluster, const struct answer *answer);

/*
 * Returns true if each virtual IP is on exactly one node, and the nodes that are
 * `expected` have the cluster's settings. `text` then says which nodes have the
 * addresses, and otherwise what is wrong.
 */
bool agreement_judge(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX],
    const bool expected[static NODES_MAX], struct text *text);

#endif
