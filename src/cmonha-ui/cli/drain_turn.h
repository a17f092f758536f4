/*
 * Decides which of several simultaneous drains goes next. A node first claims the turn
 * at /status and then asks the others, so of two that claim it together at least one
 * sees the other, and goes back to waiting. This module does no I/O.
 */
#ifndef CMONHA_CLI_DRAIN_TURN_H
#define CMONHA_CLI_DRAIN_TURN_H

#include "overview/query.h"

/*
 * Returns the node for which `self` must wait, or NULL. A node that does not answer is
 * not waited for, since it does not count as a successor either.
 */
const struct node *drain_turn_find_ahead(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const struct node *self);

#endif
