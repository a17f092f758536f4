/*
 * A change of the cluster file is made on one node after the other. This asks the peers
 * what they still need of this node (cluster/rollout.h), and what is left to do there.
 */
#ifndef CMONHA_APPLY_PEERS_H
#define CMONHA_APPLY_PEERS_H

#include "cluster/rollout.h"
#include "deploy/machine.h"

/*
 * What is to be kept when `cluster` is applied for `self`. Takes up to 6 s, but nobody
 * is asked unless a node or a port has gone.
 */
void peers_find_rollout(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct rollout *rollout);

/* Whether they need less than this node keeps for them. */
bool peers_have_caught_up(const struct machine *machine);

/* Has the files made again whenever they have; returns 0 when nothing is kept. */
int peers_await_rollout(const struct machine *machine);

/* Advice before `cluster` is applied, about the nodes that it no longer has. */
void peers_report_leaving(const struct machine *machine, const struct cluster *cluster,
    const struct node *self);

/* Advice afterwards, about its nodes that have another file. */
void peers_report_behind(const struct cluster *cluster, const struct rollout *rollout);

#endif
