/*
 * The table of the check's URL paths. Each row says what the response needs, when its
 * status is 200, and which function makes its body. cmonhachk(8) documents the paths
 * for load balancers and for monitoring. These are the others:
 *
 *  /history          This node's latest events, in `events`. With ?since=MILLISECONDS
 *                    it has those of all nodes, unsorted, in pages of less than 1 MiB.
 *                    The next page begins at `next_ms`. The parameter `days` adds a
 *                    checksum of each day's records.
 *  /measurements     The `spans` of all nodes (history/span.h), in such pages. The last
 *                    page also has the span that is still being measured, `current`.
 *  /witness          This node's state, for the nodes that test the virtual IP.
 *  /ports            Whether this node reaches the ports of the others, as a list of
 *                    {node, port, error, round_trip_ms}.
 *  /overview/still   The cluster page without its refresh. Both forms of that page take
 *                    ?period=hour, day, week or month.
 *  /no-leader        The page that users get while no node can serve them.
 *
 * /ports and the pages do not wait for a slow node, so their data about it can be 10 s
 * old. The formats of /measurements, /witness and `days` may change between versions.
 *
 * With "http-check send-state", HAProxy says whether it has marked the node down. The
 * rows with WAIT_CHECK then hold the response back, at most for `deadline`, so that
 * HAProxy learns of a new leader without waiting for its next check.
 */
#ifndef CMONHA_SERVER_ROUTES_H
#define CMONHA_SERVER_ROUTES_H

#include "server/http_request.h"
#include "server/status_json.h"

#define PLAIN_TYPE "text/plain; charset=utf-8"

enum route_need {
	NEED_VERDICT, /* a verdict on this node */
	NEED_SURVEY,  /* a survey of the cluster */
	NEED_PORTS,   /* a survey of what this node reaches */
	/* The last verdict is enough, which spares the controller a ping. */
	NEED_NOTHING,
};

/* Says whether the response is held back until its status is 200. */
enum route_wait {
	WAIT_NOT,
	/* A HAProxy that has marked the node down waits as long as its check lasts. */
	WAIT_CHECK,
	/* Every client waits for some seconds. */
	WAIT_LONG,
};

/* The condition for status 200. If it does not hold, the status is 503. */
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

/* The last row has no path. */
extern const struct route routes[];

/* Returns the request's route, or NULL if the response must be an error. */
const struct route *route_find(const struct http_request *request);

bool route_is_good(const struct route *route, const struct http_request *request,
    const struct verdict *verdict);

#endif
