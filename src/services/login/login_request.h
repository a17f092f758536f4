/*
 * Parses what HAProxy sends to the login service. That is a client's HTTP request, to
 * which conf/haproxy/login-backend.cfg has added headers that say what is to be done,
 * and at which nodes. The names of those headers begin with X-Cmonha-. The module does
 * no I/O.
 */
#ifndef CMONHA_LOGIN_LOGIN_REQUEST_H
#define CMONHA_LOGIN_LOGIN_REQUEST_H

#include "base/text.h"
#include "cluster/cluster.h"

/* Head and body may have this many bytes, which is more than haproxy.cfg passes on. */
#define LOGIN_REQUEST_LIMIT 131072

/*
 * A "renewal" keeps the client's sessions alive. A probe is the watcher's test of the
 * path through this service.
 */
enum login_task { TASK_NONE, TASK_LOGIN, TASK_LOGOUT, TASK_RENEWAL, TASK_PROBE };

struct login_node {
	const char *name;
	bool is_up;
};

/* The strings point into `head`, and are never NULL in a complete request. */
struct login_request {
	enum login_task task;
	/* The request has arrived at this port of HAProxy. */
	int forward;
	/* This is the node that the client uses. With "", HAProxy chooses one. */
	const char *home;
	/* This is the value of the client's cookie "sid" (cluster/session_cookie.h). */
	const char *sessions;
	/* These are all controllers, and whether HAProxy would send users to each. */
	struct login_node nodes[NODES_MAX];
	size_t node_count;

	/* This is the path and query of the client's request. */
	const char *target;
	/* These headers are passed on to the web UIs. Each is on a line of its own. */
	struct text headers;
	/* These are the values of all Cookie headers, each followed by a semicolon. */
	struct text cookies;
	struct text body;

	/* This constant sentence says why a request is invalid, without quoting it. */
	const char *fault;
	char *head;
};

enum login_reading { READING_PARTIAL, READING_COMPLETE, READING_BAD };

/*
 * Parses all the bytes that have arrived so far, and replaces the contents of
 * `request`, which must be zeroed before the first call. Bytes after the end of the
 * request are ignored.
 */
enum login_reading
login_request_parse(struct login_request *request, const struct text *bytes);
void login_request_free(struct login_request *request);

/*
 * Returns whether a header line concerns only one connection, the encoding of the body
 * on it, or HAProxy and this service. Such a line is not passed on, in either
 * direction.
 */
bool header_is_local(const char *line);

/*
 * Returns the value of a header line, without leading spaces. Returns NULL if the line
 * is not the header `name`.
 */
const char *header_value(const char *line, const char *name);

#endif
