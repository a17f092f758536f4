/*
 * The paths of the check, a row each: what its response needs, when that is 200, and
 * what makes its body. cmonhachk(8) documents them.
 */
#ifndef CMONHA_CHECK_ROUTES_H
#define CMONHA_CHECK_ROUTES_H

#include "check/http_request.h"
#include "check/status_json.h"

#define PLAIN_TYPE "text/plain; charset=utf-8"

enum route_need {
	NEED_VERDICT, /* on this node */
	NEED_SURVEY,  /* of the cluster */
	NEED_PORTS,   /* a survey of what this node reaches */
	NEED_NOTHING, /* the last verdict will do, which spares the controller a ping */
};

/* Whether the response is wanted when it is 200, and not before. */
enum route_wait {
	WAIT_NOT,
	WAIT_CHECK, /* by a HAProxy that has the node down, while its check lasts */
	WAIT_LONG,  /* by everybody, for some seconds */
};

/* When the status is 200; else it is 503. */
enum route_condition {
	ALWAYS,
	AT_NO_TIME,
	IF_LEADER,
	IF_FOLLOWER,
	IF_HEALTHY, /* the controller has a role, or needs none */
	IF_SHOWN,   /* users may be sent to this node */
	IF_SPEAKS,  /* its controller has the cluster's data, for this client */
	IF_REACHES, /* its web UI gets the leader's data */
};

struct route {
	const char *path;
	enum route_need need;
	enum route_wait wait;
	enum route_condition condition;
	/* Appends the body; returns its type. */
	const char *(*add_body)(struct text *body, const struct status *status);
};

/* The last one has no path. */
extern const struct route routes[];

/* NULL: the response to this request is an error. */
const struct route *route_find(const struct http_request *request);

bool route_is_good(const struct route *route, const struct http_request *request,
    const struct verdict *verdict);

#endif
