/*
 * Whether the web UI of this node, which uses the leader's controller, gets there:
 * asked by a ping through the same port on loopback. While it gets no answer the other
 * nodes are asked whether theirs do: if so, users are better off there; if nobody
 * leads, they keep their node. Never waits: the caller runs the CURLM handle.
 */
#ifndef CMONHA_PROBE_FOLLOW_H
#define CMONHA_PROBE_FOLLOW_H

#include "probe/rpc.h"

struct follow_peer {
	struct transfer request;
	clock_ms_t reached; /* its last answer that it reaches the leader; or NEVER */
};

struct follow {
	const struct config *config;
	CURLM *multi;
	struct endpoint port;
	struct transfer rpc;
	struct follow_peer peers[NODES_MAX]; /* as in the configuration */
	clock_ms_t asked_since; /* the first ping after the last answer; or NEVER */
	clock_ms_t started;     /* the last ping; NEVER: none yet */
	clock_ms_t reached;     /* its last answer of a leader; or NEVER */
	clock_ms_t awaited;     /* the last verdict without a leader; or NEVER */
	clock_ms_t
	    cut_off_since; /* others reach the leader, this node does not; or NEVER */
};

void follow_init(struct follow *follow, const struct config *config, CURLM *multi);
void follow_clear(struct follow *follow);

/* Begins the requests that are due; see timing.h. */
void follow_query(struct follow *follow);

/* The end of the ping, and of a request to another node; false: it is none of these. */
void follow_handle_reply(struct follow *follow, const struct reply *reply);
bool follow_finish(struct follow *follow, const struct transfer *ended);

/* Sets `cut_off_since` by who has reached the leader when; these two call it. */
void follow_judge(struct follow *follow, clock_ms_t now);

/* Whether the web UI got an answer of the leader's controller lately. */
bool follow_reaches_leader(const struct follow *follow, clock_ms_t now);

/* Whether users must leave this node, since others do and it does not, for long. */
bool follow_is_cut_off(const struct follow *follow, clock_ms_t now);

/* Whether it has asked in vain for longer than an election takes. */
bool follow_is_leaderless(const struct follow *follow, clock_ms_t now);

/* There is no leader, or one so new that other nodes may not have reached it yet. */
bool follow_awaits_leader(const struct follow *follow, clock_ms_t now);

#endif
