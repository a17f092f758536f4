/*
 * Nodes that still run an earlier cluster file: what this one must keep for them (see
 * cluster/rollout.h), by asking them. Nobody is asked unless a node or a port has gone.
 */
#ifndef CMONHA_APPLY_PEERS_H
#define CMONHA_APPLY_PEERS_H

#include "cluster/rollout.h"
#include "system/machine.h"

/* What is to be kept when `cluster` is applied for `self`. Takes up to 6 s. */
void peers_find_rollout(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct rollout *rollout);

/* Has the files made again whenever less is needed; returns 0 when nothing is. */
int peers_await_rollout(const struct machine *machine);

#endif
