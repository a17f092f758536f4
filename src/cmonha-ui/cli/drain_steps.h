/*
 * The steps that a drain takes both with a virtual IP and behind a load balancer.
 * `intent` is the descriptor of host/drain_intent.h.
 */
#ifndef CMONHA_CLI_DRAIN_STEPS_H
#define CMONHA_CLI_DRAIN_STEPS_H

#include "apply/context.h"
#include "overview/query.h"

#define DRAIN_QUERY_MS       2000
#define DRAIN_FOLLOW_MS      6000 /* the longest wait for the watcher and keepalived */
#define DRAIN_FINISH_SECONDS 60   /* the wait for requests */
#define DRAIN_POLL_MS        20

/* Whoever has ended the drain has restored the node, so there is nothing to undo. */
void drain_exit_if_ended(int intent);

/* Every pause that a drain makes without the lock is made here. */
void drain_pause(int intent, int milliseconds);

/*
 * The move of the virtual IP breaks connections, and so does the reboot that usually
 * follows. An apply can hide requests, because HAProxy does not answer during a reload.
 */
void drain_await_requests(int intent);

/*
 * Returns the name of the other node that has the virtual IP, or NULL if no responding
 * node has it.
 */
const char *
drain_find_holder(const struct context *context, const struct answer *answers);

#endif
