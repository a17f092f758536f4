/*
 * Requests to the web UIs on behalf of one client, which run side by side. They go back
 * through a socket of HAProxy, which knows the nodes' addresses, ports and TLS names,
 * so the service needs no network and no configuration.
 */
#ifndef CMONHA_LOGIN_CALLS_H
#define CMONHA_LOGIN_CALLS_H

#include "base/clock.h"
#include "login/login_request.h"
#include "probe/transfer.h"

/*
 * In a request, the node that is to get it; in a response, the one that has answered.
 */
#define NODE_HEADER "X-Cmonha-Node"

/* ccmgr waits this long for its controller. Most calls are given up much earlier. */
#define CALL_MS 120000

struct call {
	const char *node; /* that is asked; "": whichever HAProxy chooses */
	struct transfer transfer;
	struct curl_slist *sent;
	struct text headers; /* of the response, a line each, without the status line */
};

/* Zeroed but for `request` at first. */
struct calls {
	const struct login_request *request;
	CURLM *multi;
	struct call
	    at[NODES_MAX + 1]; /* one for each node, and one of HAProxy's choice */
	size_t count;
};

/* Starts a GET of the path, with a session of that node or with NULL. */
struct call *
calls_get(struct calls *calls, const char *node, const char *path, const char *session);

/* Starts a POST of the client's own request, without the sessions of its cookie "sid".
 */
struct call *calls_repeat(struct calls *calls, const char *node);

/* Lets all run until they have ended, or until the deadline. */
void calls_wait(struct calls *calls, clock_ms_t deadline);

/* Waits only until one call is answered, and returns that one; otherwise NULL. */
const struct call *calls_wait_first(struct calls *calls, clock_ms_t deadline);

/* Aborts those that still run. */
void calls_free(struct calls *calls);

/* Whether the node that was asked has answered in full, rather than HAProxy for it. */
bool call_is_answered(const struct call *call);

/* Why a call did not bring what it should, for the log. Allocated. */
char *call_explain(const struct call *call);

/*
 * The rest of the last response header of that name whose value begins so, allocated;
 * NULL if there is none.
 */
char *call_header(const struct call *call, const char *name, const char *begin);

#endif
