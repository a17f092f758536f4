/*
 * Sends HTTP requests to the web UIs on behalf of one client, in parallel. Each such
 * request is a "call". Calls go back through a Unix socket of HAProxy, which knows the
 * nodes' addresses, ports and TLS names. So the login service needs no network and no
 * configuration.
 */
#ifndef CMONHA_LOGIN_CALLS_H
#define CMONHA_LOGIN_CALLS_H

#include "base/clock.h"
#include "http/transfer.h"
#include "login/login_request.h"

/* This header names the node that is to get a request, or that sent a response. */
#define NODE_HEADER "X-Cmonha-Node"

/* A call may take as long as ccmgr waits for its controller. Most end much earlier. */
#define CALL_MS 120000

struct call {
	/* The call goes to this node. With "", HAProxy chooses one. */
	const char *node;
	struct transfer transfer;
	/* These are the request's headers. */
	struct curl_slist *sent;
	/* These are the response's headers, one per line, without the status line. */
	struct text headers;
};

/* A set of calls that run together. All fields except `request` start zeroed. */
struct calls {
	const struct login_request *request;
	CURLM *multi;
	/*
	 * There is room for a call to each node, and one to a node that HAProxy picks.
	 */
	struct call at[NODES_MAX + 1];
	size_t count;
	/* libcurl has last reported this many calls as unfinished. */
	int running;
};

/* Starts a GET of `path` at that node. `session` is sent as the cookie, or is NULL. */
struct call *
calls_get(struct calls *calls, const char *node, const char *path, const char *session);

/*
 * Starts a POST that repeats the client's own request at that node. The cookie "sid" is
 * left out, because a login must not continue an earlier session.
 */
struct call *calls_repeat(struct calls *calls, const char *node);

/* Runs all calls until they have ended, or until the deadline. */
void calls_wait(struct calls *calls, clock_ms_t deadline);

/*
 * Waits until a web UI has answered one of the calls, and returns that call. Returns
 * NULL if all have failed, or at the deadline.
 */
const struct call *calls_wait_first(struct calls *calls, clock_ms_t deadline);

/* Aborts the calls that are still running, and frees all of them. */
void calls_free(struct calls *calls);

/*
 * Returns whether the web UI that was asked has answered in full, with any status. An
 * error that HAProxy has sent in its place does not count.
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
