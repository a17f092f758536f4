/*
 * Decides when a standby may restart keepalived. Each one first announces its restart
 * at /status and then asks the others, so of two that begin together at least one sees
 * the other. They go in the order of the cluster file. This module does no I/O.
 */
#ifndef CMONHA_APPLY_RESTART_TURN_H
#define CMONHA_APPLY_RESTART_TURN_H

#include "overview/query.h"

/*
 * Returns true if another node holds the virtual IP, and no standby is restarting or
 * comes before `self`. A node that does not answer is not waited for.
 */
bool restart_turn_has_come(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const struct node *self);

#endif
