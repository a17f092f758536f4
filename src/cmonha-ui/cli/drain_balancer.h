/* Takes a drained proxy out of a load balancer, and brings it back. */
#ifndef CMONHA_CLI_DRAIN_BALANCER_H
#define CMONHA_CLI_DRAIN_BALANCER_H

#include "apply/context.h"

/*
 * Users arrive until the load balancer notices, and keep their connections. After a
 * reload those end with their next response, and the idle ones with the old worker.
 * Call it without the lock. Returns an exit status.
 */
int drain_balancer_leave(struct context *context, int intent, bool force);

/* Returns whether this proxy takes users again. */
bool drain_balancer_rejoin(const struct cluster *cluster, const struct node *self);

#endif
