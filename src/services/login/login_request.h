/*
 * Reads what HAProxy sends to the login service: a client's request, and HAProxy's own
 * headers, which begin with X-Cmonha- and say what is to be done and where. It never
 * reads a socket.
 */
#ifndef CMONHA_LOGIN_LOGIN_REQUEST_H
#define CMONHA_LOGIN_LOGIN_REQUEST_H

#include "base/text.h"
#include "cluster/cluster.h"

/* This limit on the bytes of head and body is more than haproxy.cfg passes on. */
#define LOGIN_REQUEST_LIMIT 131072

enum login_task { TASK_NONE, TASK_LOGIN, TASK_LOGOUT, TASK_RENEWAL, TASK_PROBE };

struct login_node {
	const char *name;
	bool is_up;
};

/* The strings point into `head`, and are never NULL in a complete request. */
struct login_request {
	enum login_task task;
	int forward;          /* the port at which the request arrived */
	const char *home;     /* the client's node; "" lets HAProxy choose */
	const char *sessions; /* the client's sessions; see session_cookie.h */
	struct login_node nodes[NODES_MAX];
	size_t node_count;

	const char *target;
	struct text headers; /* the headers that the web UIs get, one per line */
	struct text cookies; /* the values of all Cookie headers */
	struct text body;

	const char *fault; /* a static sentence that quotes nothing of the request */
	char *head;
};

enum login_reading { READING_PARTIAL, READING_COMPLETE, READING_BAD };

/*
 * Parses all the bytes that have arrived so far, and replaces what `request` held,
 * which is zeroed at first. Bytes after the end of the request are ignored.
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

/* Returns the header's value without leading spaces, or NULL if its name differs. */
const char *header_value(const char *line, const char *name);

#endif
