/*
 * One controller queried by RPC ping. Owns the form of the query and its limits. Never
 * interprets a reply (see rpc_reply.h), and never waits.
 */
#ifndef CMONHA_CLUSTERCONTROL_RPC_H
#define CMONHA_CLUSTERCONTROL_RPC_H

#include "cluster/cluster.h"
#include "http/transfer.h"
#include "clustercontrol/rpc_reply.h"

#define RPC_PING "/v2/controller/" /* the role of the controller */
#define RPC_INFO "/v2/info"        /* whether it is in a pool */
#define RPC_AUTH "/v2/auth"        /* whether it redirects logins */

/*
 * Makes it a ping at that path, which ends after so long at most. Returns the handle.
 */
CURL *rpc_prepare(struct transfer *rpc, const struct endpoint *endpoint,
    const char *path, int milliseconds);

/* The same, added to `multi`. */
void rpc_start(struct transfer *rpc, CURLM *multi, const struct endpoint *endpoint,
    const char *path, int milliseconds);

/* Of one that has ended; a time-out if it was canceled. */
struct reply rpc_result(const struct transfer *rpc);

/* Sends one request, and waits for its result. */
struct reply
rpc_ask(const struct endpoint *endpoint, const char *path, int milliseconds);

/*
 * Returns whether CMON replies by TLS at that port of this host. A closed port costs no
 * time, but a silent program costs as much as the slowest controller may take.
 */
bool rpc_replies_here(int port);

/* Returns the moved port if this host's CMON has only that, and else rpc_port. */
int rpc_find_port(const struct cluster *cluster);

#endif
