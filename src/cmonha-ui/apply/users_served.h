/*
 * Checks whether anybody can be served after an apply. Services that run as planned are
 * not enough for that: some controller must be known to have the cluster's data.
 */
#ifndef CMONHA_APPLY_USERS_SERVED_H
#define CMONHA_APPLY_USERS_SERVED_H

#include "overview/query.h"

/*
 * Warns, with the reason, if controllers reply without a role and no node has the data.
 * In that case it first waits as long as an election takes.
 */
void users_served_check(const struct cluster *cluster);

/*
 * Returns whether a controller's data reaches users, by the nodes' answers. Otherwise
 * it appends the reason.
 */
bool users_served_judge(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], struct text *reason);

/* Returns false if every controller is known to be stopped, so that waiting is futile.
 */
bool users_served_is_possible(
    const struct cluster *cluster, const struct answer answers[static NODES_MAX]);

#endif
