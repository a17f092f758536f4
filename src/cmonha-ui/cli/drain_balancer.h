/*
 * Takes a drained proxy out of an external load balancer (vip = none), and brings it
 * back.
 *
 * A drained proxy fails the load balancer's check (host/balancer.h), but that is not
 * enough. New users arrive until the load balancer notices, and browsers keep their
 * open connections for much longer. They would all be cut off by the reboot that
 * follows. So the drain waits, and then reloads HAProxy, whose old worker closes each
 * connection after its next response. The browser then reconnects, and reaches another
 * proxy.
 *
 * For example, cc1 is drained at 10:00:00, with the default balancer_delay of 15 s:
 *
 *  1. Until 10:00:15 the command waits for the load balancer to notice.
 *  2. It reloads HAProxy, and gives busy clients until about 10:00:17 to leave.
 *  3. Without --force, it waits up to 60 s for the requests that are in progress.
 *  4. It answers the remaining write requests with an error that no client retries
 *     (hooks/last_answers.h). Then it ends the old workers, and with them the idle
 *     connections.
 */
#ifndef CMONHA_CLI_DRAIN_BALANCER_H
#define CMONHA_CLI_DRAIN_BALANCER_H

#include "apply/context.h"

/*
 * Takes the steps above, after the drain has been recorded. Call it without the node's
 * lock, which it takes only for the reload. `intent` is the descriptor of
 * host/drain_intent.h. Returns an exit status.
 */
int drain_balancer_leave(struct context *context, int intent, bool force);

/* Tells HAProxy that the drain has ended. Returns whether this proxy takes users. */
bool drain_balancer_rejoin(const struct cluster *cluster, const struct node *self);

#endif
