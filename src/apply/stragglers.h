/*
 * Nodes that still run an earlier cluster file: what this one must keep for them (see
 * cluster/former.h), by asking them. Nobody is asked unless a node or a port has gone.
 */
#ifndef CMONHA_APPLY_STRAGGLERS_H
#define CMONHA_APPLY_STRAGGLERS_H

#include "apply/machine.h"
#include "cluster/former.h"

/* What is to be kept when `cluster` is applied for `self`. Takes up to 6 s. */
void stragglers_find(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct former *former);

/* Has the files made again whenever less is needed; returns 0 when nothing is. */
int stragglers_await(const struct machine *machine);

#endif
