/*
 * The other controllers: what is remembered of their replies, and whether a controller
 * that says leader is to be believed in view of them. Pure: the pings are peers.h's.
 *
 * A claim to lead dates from the request that it answers, since nobody knows when a
 * slow controller has decided on its reply.
 */
#ifndef CMONHA_ROLE_QUORUM_H
#define CMONHA_ROLE_QUORUM_H

#include "clustercontrol/rpc_reply.h"

/* A ping has begun. */
void quorum_note_ping(struct peer_state *peer, clock_ms_t now);

/* It has ended in a reply that counts; the next one begins `pace` after it. */
void quorum_note_reply(struct peer_state *peer, const struct reply *reply,
    clock_ms_t asked, clock_ms_t now, int pace);

/* Its check has told when s9s last listed it as the leader; NEVER: it does not now. */
void quorum_note_s9s_result(struct peer_state *peer, clock_ms_t listed, clock_ms_t now);

/* The ping has ended without a reply that counts. */
void quorum_note_failure(struct peer_state *peer, enum reason reason);

struct quorum_input {
	const struct peer_state *peers;
	size_t count;
	bool required;          /* whether a majority is needed */
	clock_ms_t claimed_at;  /* the latest claim of the own controller */
	clock_ms_t claim_since; /* its first one in a row */
	clock_ms_t deadline;    /* of the round */
};

struct quorum_result {
	bool wait;           /* judge again at `judge_at`, or when a ping ends */
	clock_ms_t judge_at; /* only with wait */
	enum reason reason; /* REASON_LEADER, _NO_QUORUM, _TWO_LEADERS or _SUPERSEDED */
	clock_ms_t expires; /* of REASON_LEADER: when its majority is forgotten */
	size_t reachable;   /* peers */
	size_t needed;      /* peers, for a majority together with this node */
	size_t other_leader; /* with the last two reasons: index of the peer */
};

struct quorum_result quorum_judge(const struct quorum_input *input, clock_ms_t now);

/* Whether the peer counts towards the majority. */
bool quorum_peer_is_reachable(const struct peer_state *peer, clock_ms_t now);

#endif
