/*
 * What the resident check knows at the moment, and the responses made from it: the
 * latest verdict of the probe's thread, the survey, the state of this node, the
 * counters. Owns these and logs each change of role; never waits, and never touches a
 * client's socket (see server.h).
 */
#ifndef CMONHA_SERVER_RESPONDER_H
#define CMONHA_SERVER_RESPONDER_H

#include "server/http_response.h"

struct probe_thread;

struct responder {
	const struct config *config;
	bool resident;     /* else it is for one client, and logs nothing */
	int verdict_ready; /* eventfd: responder_update_verdict() is due */
	struct probe_thread *probe_thread;
	struct verdict verdict; /* the latest */
	struct counters counters;
	clock_ms_t refused_quiet_until; /* no refused client is logged before */
	/* Since when it has known no leader, and until when proxies avoid it for that.
	 */
	clock_ms_t avoided_since, avoided_until;
	struct node_state node;
	struct survey survey, ports;
	struct kept_page page;
};

/* Ends the program if there are no more descriptors or threads. */
void responder_start(
    struct responder *responder, const struct config *config, bool resident);
void responder_stop(struct responder *responder);

/* Whether what the response needs is known and recent; if not, it is requested. */
bool responder_has(struct responder *responder, enum route_need need);

/* To be called when `verdict_ready` can be read. */
void responder_update_verdict(struct responder *responder);

/*
 * Makes the response to a request of this client, by the latest that is known. `late`
 * is for one that cannot wait any longer: its verdict is a time-out.
 */
void responder_respond(struct responder *responder, const struct http_request *request,
    const struct address *client, bool late, struct text *response);

/* Whether the latest verdict makes the response a 200. */
bool responder_is_good(const struct responder *responder, const struct route *route,
    const struct http_request *request);

#endif
