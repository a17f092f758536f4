/*
 * Checks whether anybody can be served after an apply. Services that run as planned are
 * not enough for that: some controller must be known to have the cluster's data.
 */
#ifndef CMONHA_APPLY_USERS_SERVED_H
#define CMONHA_APPLY_USERS_SERVED_H

#include "cluster/cluster.h"

/*
 * Warns, with the reason, if controllers reply without a role and no node has the data.
 * In that case it first waits as long as an election takes.
 */
void users_served_check(const struct cluster *cluster);

#endif
