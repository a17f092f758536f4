/*
 * Sends the HTTP requests of the login service, in parallel. That service logs a user
 * in at ClusterControl's web server (ccmgr, the "web UI") on every node, so that the
 * login survives the failure of one node (shared_login.h). Each request that it sends
 * to a web UI on behalf of the client is a "call".
 *
 * HAProxy has passed the client's request to the service. Calls go back through a Unix
 * socket of HAProxy, which knows the nodes' addresses, ports and TLS names. So the
 * login service needs no network and no configuration.
 */
#ifndef CMONHA_LOGIN_CALLS_H
#define CMONHA_LOGIN_CALLS_H

#include "base/clock.h"
#include "http/transfer.h"
#include "login/login_request.h"

/* This header names the node that is to get a request, or that sent a response. */
#define NODE_HEADER "X-Cmonha-Node"

/*
 * A call may take as long as ccmgr waits for cmon, the ClusterControl daemon behind it.
 * Most end much earlier.
 */
#define CALL_MS 120000

/* One request to one web UI, and its response. */
struct call {
	/*
	 * This is the name of the node that gets the call. With "", HAProxy chooses
	 * one.
	 */
	const char *node;
	/*
	 * This libcurl transfer has the response's status and body (http/transfer.h).
	 */
	struct transfer transfer;
	/* These are the request's headers. */
	struct curl_slist *sent;
	/* These are the response's headers, one per line, without the status line. */
	struct text headers;
};

/* A set of calls that run together. All fields except `request` start zeroed. */
struct calls {
	/* This is the client's request. Each call passes on its headers. */
	const struct login_request *request;
	/* This libcurl handle runs the calls. The first call creates it. */
	CURLM *multi;
	/*
	 * These are the `count` calls that were started. There is room for a call to
	 * each node, and one to a node that HAProxy picks.
	 */
	struct call at[NODES_MAX + 1];
	size_t count;
	/* libcurl has last reported this many calls as unfinished. */
	int running;
};

/*
 * Starts a GET of `path` at that node. Unless `session` is NULL, it is sent as the
 * value of the web UI's session cookie "sid". Returns the call, which belongs to
 * `calls`.
 */
struct call *
calls_get(struct calls *calls, const char *node, const char *path, const char *session);

/*
 * Starts a POST that repeats the client's own request at that node. The cookie "sid" is
 * left out, because a login must not continue an earlier session.
 */
struct call *calls_repeat(struct calls *calls, const char *node);

/* Runs all calls until they have ended, or until the deadline, by clock_now(). */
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
