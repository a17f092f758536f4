/*
 * One controller queried by RPC ping. Owns the form of the query and its limits. Never
 * interprets a reply (see rpc_reply.h), and never waits.
 */
#ifndef CMONHA_PROBE_RPC_H
#define CMONHA_PROBE_RPC_H

#include "probe/transfer.h"
#include "probe/rpc_reply.h"

#define RPC_PING "/v2/controller/" /* the role of the controller */
#define RPC_INFO "/v2/info"        /* whether it is in a pool */

/* Adds a ping at that path to `multi`, where it ends by itself after so long at most.
 */
void rpc_start(struct transfer *rpc, CURLM *multi, const struct endpoint *endpoint,
    const char *path, int milliseconds);

/* The same ping, for transfer_perform(). */
void rpc_prepare(struct transfer *rpc, const struct endpoint *endpoint,
    const char *path, int milliseconds);

/* Of one that has ended; a time-out if it was canceled. */
struct reply rpc_result(const struct transfer *rpc);

/* Whether there is no connection yet: its first packet may be lost. */
bool rpc_is_connecting(const struct transfer *rpc);

#endif
