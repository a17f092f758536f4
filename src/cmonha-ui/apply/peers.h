/*
 * A change of the cluster file is made on one node after the other. This module asks
 * the peers what they still need of this node (cluster/rollout.h), and what is left to
 * do there.
 */
#ifndef CMONHA_APPLY_PEERS_H
#define CMONHA_APPLY_PEERS_H

#include "cluster/rollout.h"
#include "deploy/machine.h"

/*
 * Finds what must be kept for the peers when `cluster` is applied for `self`. This
 * takes up to 6 s, but no peer is queried unless a node or a port was removed.
 */
void peers_find_rollout(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct rollout *rollout);

/* Returns whether the peers need less than this node keeps for them. */
bool peers_have_caught_up(const struct machine *machine);

/*
 * Has the files regenerated each time the peers catch up. Returns 0 once nothing is
 * kept for them.
 */
int peers_await_rollout(const struct machine *machine);

/* Logs advice about the nodes that `cluster` drops. It is called before the apply. */
void peers_report_leaving(const struct machine *machine, const struct cluster *cluster,
    const struct node *self);

/*
 * Logs which nodes have another file, and returns whether there are any. It is called
 * after the apply.
 */
bool peers_report_behind(const struct cluster *cluster, const struct rollout *rollout);

#endif
