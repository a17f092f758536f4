/*
 * Parses what HAProxy sends to the login service. ClusterControl's web server on each
 * node, the "web UI", knows only its own sessions, so a user would be logged out when
 * that node fails. The login service prevents that by logging the user in at every node
 * (shared_login.h). A client therefore has several sessions, one for each node, which
 * are combined in its cookie "sid".
 *
 * The service gets the client's HTTP request, to which conf/haproxy/login-backend.cfg
 * has added headers that say what is to be done, and at which nodes. For example, this
 * is a logout that has arrived at port 443, from a user of cc1, while cc3 is down:
 *
 *   X-Cmonha-Task: logout
 *   X-Cmonha-Forward: 443
 *   X-Cmonha-Sessions: ~cc1:SESSION~cc2:SESSION
 *   X-Cmonha-Node: cc1
 *   X-Cmonha-Nodes: cc1=1 cc2=1 cc3=0
 *
 * The module does no I/O.
 */
#ifndef CMONHA_LOGIN_LOGIN_REQUEST_H
#define CMONHA_LOGIN_LOGIN_REQUEST_H

#include "base/text.h"
#include "cluster/cluster.h"

/*
 * A request that is still incomplete at this many bytes, headers and body together, is
 * refused. The limit is above the size of any request that haproxy.cfg passes on.
 */
#define LOGIN_REQUEST_LIMIT 131072

/*
 * What X-Cmonha-Task asks for. A "renewal" uses each of the client's sessions, so that
 * those on the unused nodes do not expire. A "probe" is a test request of our own
 * monitoring, which passes through this service but reaches no web UI. TASK_NONE means
 * that the header is missing or unknown, which makes the request invalid.
 */
enum login_task { TASK_NONE, TASK_LOGIN, TASK_LOGOUT, TASK_RENEWAL, TASK_PROBE };

/* One entry of X-Cmonha-Nodes. `is_up` says that HAProxy would send users there. */
struct login_node {
	const char *name;
	bool is_up;
};

/* The strings point into `head`, and are never NULL in a complete request. */
struct login_request {
	/* This is what the service must do, from X-Cmonha-Task. */
	enum login_task task;
	/*
	 * This is the port at which the client has reached HAProxy, from
	 * X-Cmonha-Forward. It selects the Unix socket, PORT-nodes.sock, through which
	 * the service reaches the web UIs behind that port.
	 */
	int forward;
	/*
	 * This is the name of the node whose web UI the client has been using, from
	 * X-Cmonha-Node. A login is tried there first. With "", HAProxy chooses a node.
	 */
	const char *home;
	/*
	 * This is the value of the client's cookie "sid" (cluster/session_cookie.h),
	 * from X-Cmonha-Sessions. It is "" if the client has none.
	 */
	const char *sessions;
	/* These are the `node_count` nodes that run ClusterControl. */
	struct login_node nodes[NODES_MAX];
	size_t node_count;

	/* This is the path and query of the client's request. */
	const char *target;
	/* These headers are passed on to the web UIs. Each is on a line of its own. */
	struct text headers;
	/* These are the values of all Cookie headers, each followed by a semicolon. */
	struct text cookies;
	/* This is the body without any chunked coding. It is read only for a login. */
	struct text body;

	/*
	 * After READING_BAD, this constant sentence says why the request is invalid. It
	 * quotes nothing from the request, so it is safe to log.
	 */
	const char *fault;
	/* This is a copy of the request line and the headers, cut into strings. */
	char *head;
};

/* The result of parsing: more bytes are needed, the request is whole, or invalid. */
enum login_reading { READING_PARTIAL, READING_COMPLETE, READING_BAD };

/*
 * Parses all the bytes that have arrived so far, and replaces the contents of
 * `request`, which must be zeroed before the first call. Bytes after the end of the
 * request are ignored.
 */
enum login_reading
login_request_parse(struct login_request *request, const struct text *bytes);
/* Frees what login_request_parse() has allocated. */
void login_request_free(struct login_request *request);

/*
 * Returns whether a header line is a hop-by-hop header, one about the length or the
 * encoding of the body, or one of our X-Cmonha- headers. Such a line is not passed on,
 * in either direction.
 */
bool header_is_local(const char *line);

/*
 * Returns the value of a header line, without leading spaces. Returns NULL if the line
 * is not the header `name`.
 */
const char *header_value(const char *line, const char *name);

#endif
