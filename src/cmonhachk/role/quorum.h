/*
 * Decides whether to believe this node's controller when it says that it is the leader.
 *
 * Its word alone is not enough. A leader that is cut off goes on saying so for a while,
 * although the others have elected a successor, and users would then work on outdated
 * data. So a claim is believed only while this node reaches a majority of the
 * controllers, itself included, and no other controller (a "peer") contradicts it:
 *
 *  - A peer counts towards the majority while its last reply is valid and its host is
 *    heard. A silent host stops counting after 1 s, after 1.25 s during a slow reply,
 *    and after 2.4 s if its controller closes each connection.
 *  - A peer's claim to lead ends ours if it is newer. An older claim may be a deposed
 *    leader's last word, and counts only if the peer keeps repeating it. A claim dates
 *    from the request that it answers, since nobody knows when a slow controller has
 *    decided on its reply.
 *
 * For example, the leader cc1 is cut off at 10:00:00, and its controller still replies
 * "leader". By 10:00:01 neither cc2 nor cc3 counts any more, so the verdict on cc1 is
 * "no-quorum". At 10:00:06 cc2 is elected. It reaches cc3, and is believed. Had cc2 and
 * cc3 only been slow to reply, their kernels would have kept acknowledging the pings
 * (pinger.h), and cc1 would have remained the leader.
 *
 * The setting `quorum` can turn off the need for a majority. The module does no I/O.
 * peers.h sends the pings, and reports them here.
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
