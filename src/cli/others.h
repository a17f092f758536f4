/*
 * A change of the cluster file is made on one node after the other. This says what the
 * others still need. It is advice: no order is refused, and a node that does not answer
 * is passed over.
 */
#ifndef CMONHA_CLI_OTHERS_H
#define CMONHA_CLI_OTHERS_H

#include "cluster/rollout.h"
#include "system/machine.h"

/* Before `cluster` is applied: of the nodes that it no longer has. */
void peers_report_leaving(const struct machine *machine, const struct cluster *cluster,
    const struct node *self);

/* Afterwards: of its nodes that have another file. */
void peers_report_behind(const struct cluster *cluster, const struct rollout *rollout);

#endif
