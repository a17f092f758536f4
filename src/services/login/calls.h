/*
 * Requests to the web UIs on behalf of one client, which run side by side. They go back
 * through a socket of HAProxy, which knows the nodes' addresses, ports and TLS names,
 * so the service needs no network and no configuration.
 */
#ifndef CMONHA_LOGIN_CALLS_H
#define CMONHA_LOGIN_CALLS_H

#include "base/clock.h"
#include "http/transfer.h"
#include "login/login_request.h"

/* This header names the node that is to get a request, or that sent a response. */
#define NODE_HEADER "X-Cmonha-Node"

/* ccmgr waits this long for its controller. Most calls are aborted much earlier. */
#define CALL_MS 120000

struct call {
	const char *node; /* the target node; "" lets HAProxy choose */
	struct transfer transfer;
	struct curl_slist *sent;
	/* The response's headers, one per line, without the status line. */
	struct text headers;
};

/* All members except `request` must be zero at first. */
struct calls {
	const struct login_request *request;
	CURLM *multi;
	/* There is one call for each node, and one to a node of HAProxy's choice. */
	struct call at[NODES_MAX + 1];
	size_t count;
	int running; /* how many of them libcurl last reported as unfinished */
};

/* Starts a GET of the path, with a session of that node or with NULL. */
struct call *
calls_get(struct calls *calls, const char *node, const char *path, const char *session);

/*
 * Starts a POST of the client's own request, without the sessions of its cookie "sid".
 */
struct call *calls_repeat(struct calls *calls, const char *node);

/* Runs all calls until they have ended, or until the deadline. */
void calls_wait(struct calls *calls, clock_ms_t deadline);

/* Waits until one call is answered and returns it. Returns NULL if none is. */
const struct call *calls_wait_first(struct calls *calls, clock_ms_t deadline);

/* Aborts the calls that are still running. */
void calls_free(struct calls *calls);

/*
 * Returns whether the node that was asked has answered in full, rather than HAProxy for
 * it.
 */
bool call_is_answered(const struct call *call);

/* Returns why a call failed, as text for the log. The caller frees the text. */
char *call_explain(const struct call *call);

/*
 * Finds the last response header `name` whose value starts with `begin`. Returns the
 * rest of the value, which the caller frees, or NULL if there is no such header.
 */
char *call_header(const struct call *call, const char *name, const char *begin);

#endif
