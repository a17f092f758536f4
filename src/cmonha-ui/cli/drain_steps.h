/*
 * Helpers for the command `cmonha-ui drain` (drain.c), which moves the users off a node
 * before its maintenance. They serve both kinds of cluster: one with a virtual IP
 * (drain_vip.h), and one in which an external load balancer spreads the users over the
 * nodes (drain_balancer.h).
 *
 * A lock lets only one command at a time change a node. A drain may wait for minutes,
 * and does so without that lock, so another command can cancel it meanwhile. The drain
 * notices that through `intent`, the descriptor of a file that it keeps open, and that
 * the other command deletes (host/drain_intent.h).
 */
#ifndef CMONHA_CLI_DRAIN_STEPS_H
#define CMONHA_CLI_DRAIN_STEPS_H

#include "apply/context.h"
#include "overview/query.h"

/* HAProxy, and our daemon cmonhachk on each node, get this long to answer a query. */
#define DRAIN_QUERY_MS 2000
/*
 * A drain must take effect within this time. That is up to HAProxy, keepalived, and the
 * watcher, which is our daemon that steers keepalived.
 */
#define DRAIN_FOLLOW_MS 6000
/* A drain waits this long for requests in progress, or for another command. */
#define DRAIN_FINISH_SECONDS 60
/* A drain that waits looks again at this interval. */
#define DRAIN_POLL_MS 20

/*
 * Exits with an error if `cmonha-ui undrain`, or `cmonha-ui remove`, which undoes our
 * setup of the node, has ended this drain meanwhile. That command has cleaned up
 * already, so the drain has nothing to undo.
 */
void drain_exit_if_ended(int intent);

/*
 * Sleeps, and calls drain_exit_if_ended() every DRAIN_POLL_MS. A drain must use this
 * for every pause that it makes without the node's lock.
 */
void drain_pause(int intent, int milliseconds);

/*
 * Waits up to DRAIN_FINISH_SECONDS for the users' requests in this node's HAProxy,
 * because the move of the virtual IP breaks connections, and so does the reboot that
 * usually follows. It also waits for another command that is changing the node, such as
 * `cmonha-ui apply`. That command may reload HAProxy, which then cannot be asked for
 * its requests, and would seem idle.
 */
void drain_await_requests(int intent);

/*
 * Returns the name of another node that has the virtual IP or that accepts users from
 * the external load balancer. Returns NULL if there is none. `answers` has the status
 * that each node has reported, and `context` has the configuration and says which node
 * this is.
 */
const char *
drain_find_holder(const struct context *context, const struct answer *answers);

#endif
