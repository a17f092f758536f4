/*
 * Moves the users off a node before its maintenance, in a cluster that has no virtual
 * IP (vip = none). There the site's own load balancer spreads the users over the
 * "proxies", the nodes that run HAProxy. The command `cmonha-ui drain` takes a proxy
 * out of service, which is then called "drained", and `cmonha-ui undrain` brings it
 * back.
 *
 * A drained proxy deliberately fails the load balancer's health check
 * (host/balancer.h), but that is not enough. New users arrive until the load balancer
 * notices, and browsers keep their open connections for much longer. They would all be
 * cut off by the reboot that follows. So the drain waits, and then reloads HAProxy,
 * whose old worker closes each connection after its next response. The browser then
 * reconnects, and reaches another proxy.
 *
 * For example, cc1 is drained at 10:00:00, and the setting balancer_delay has its
 * default of 15 s:
 *
 *  1. Until 10:00:15 the command waits for the load balancer to notice.
 *  2. It reloads HAProxy, and gives busy clients until about 10:00:17 to leave.
 *  3. Without --force, it waits up to 60 s for the requests that are in progress.
 *  4. It answers the remaining write requests, such as one that starts a job, with an
 *     error that no client retries (hooks/last_answers.h). After a broken connection, a
 *     client might send the job a second time. Then the command ends the old workers,
 *     and with them the idle connections.
 */
#ifndef CMONHA_CLI_DRAIN_BALANCER_H
#define CMONHA_CLI_DRAIN_BALANCER_H

#include "apply/context.h"

/*
 * Takes the steps above, after the drain has been recorded on disk (host/drain.h). Call
 * it without the lock that lets only one command at a time change this node; it takes
 * that lock only for the reload. `context` has the configuration and that lock.
 * `intent` is the descriptor from drain_intent_open(), by which the function notices an
 * undrain, and then exits. `force` is the option --force. Returns 0, or an exit status
 * for the command.
 */
int drain_balancer_leave(struct context *context, int intent, bool force);

/*
 * Tells HAProxy that the drain has ended. Returns whether this node, `self`, passes the
 * load balancer's health check again.
 */
bool drain_balancer_rejoin(const struct cluster *cluster, const struct node *self);

#endif
