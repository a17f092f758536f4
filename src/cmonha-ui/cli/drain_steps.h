/*
 * The steps that a drain (drain.c) takes both with a virtual IP and behind a load
 * balancer. In these functions, `intent` is the descriptor by which the running command
 * announces itself (host/drain_intent.h).
 */
#ifndef CMONHA_CLI_DRAIN_STEPS_H
#define CMONHA_CLI_DRAIN_STEPS_H

#include "apply/context.h"
#include "overview/query.h"

/* The nodes' health checks and HAProxy get this long to answer a query. */
#define DRAIN_QUERY_MS 2000
/* The watcher, keepalived and HAProxy get this long to act on a drain. */
#define DRAIN_FOLLOW_MS 6000
/* A drain waits this long for requests in progress, or for another command. */
#define DRAIN_FINISH_SECONDS 60
/* A drain that waits looks again at this interval. */
#define DRAIN_POLL_MS 20

/*
 * Exits with an error if "undrain" or "remove" has ended this drain meanwhile. That
 * command has restored the node, so there is nothing to undo.
 */
void drain_exit_if_ended(int intent);

/*
 * Sleeps, but exits as drain_exit_if_ended() does. A drain must use this for every
 * pause that it makes without the node's lock.
 */
void drain_pause(int intent, int milliseconds);

/*
 * Waits up to DRAIN_FINISH_SECONDS for the requests that are in progress, because the
 * move of the virtual IP breaks connections, and so does the reboot that usually
 * follows. It also waits for a running apply, which can hide requests: HAProxy does not
 * answer during a reload.
 */
void drain_await_requests(int intent);

/*
 * Returns the name of another node that has the virtual IP or, behind a load balancer,
 * takes users. Returns NULL if no node in `answers` does.
 */
const char *
drain_find_holder(const struct context *context, const struct answer *answers);

#endif
