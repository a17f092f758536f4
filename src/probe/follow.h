/*
 * Whether the web UI of this node, which uses the leader's controller, gets there.
 * The leader port is asked often whether it knows a leader, which costs no controller
 * anything, and now and then a ping goes all the way. While that gets no reply the
 * other nodes are asked about theirs: if they get replies, users are better off there;
 * if the leader is slow, or there is none, they keep their node. Never waits: the
 * caller runs the CURLM handle.
 */
#ifndef CMONHA_PROBE_FOLLOW_H
#define CMONHA_PROBE_FOLLOW_H

#include "probe/contact.h"

struct follow_peer {
	struct transfer request;
	clock_ms_t replied; /* its last reply of the leader; NEVER: it reaches none */
};

/* Each time is NEVER until it has happened. */
struct follow {
	const struct config *config;
	CURLM *multi;
	struct endpoint port;
	struct contact leader;               /* through that port */
	struct transfer knock;               /* which the port answers by itself */
	struct follow_peer peers[NODES_MAX]; /* as in the configuration */
	bool is_proven;                      /* the last ping got a leader's reply */
	clock_ms_t
	    replied; /* that reply; or the wait for one that is known to be slow */
	clock_ms_t reached;     /* the same, or a knock that found a leader since */
	clock_ms_t asked_since; /* the first question after that */
	clock_ms_t peers_asked;
	clock_ms_t slow_until;    /* the leader's check has said that it is slow */
	clock_ms_t hurried_until; /* another node wants to know of fresh replies */
	clock_ms_t awaited;       /* the last verdict without a leader */
	/*
	 * The first and the last reply that others have had while this node had none.
	 */
	clock_ms_t cut_off_since, cut_off_until;
};

void follow_init(struct follow *follow, const struct config *config, CURLM *multi);
void follow_clear(struct follow *follow);

/* Begins the requests that are due; see timing.h. `spares`: CMON closes connections. */
void follow_query(struct follow *follow, bool spares);

/* Takes the end of a transfer. False: it is none of these. */
bool follow_finish(struct follow *follow, const struct transfer *ended);

/* What follow_finish() does with a ping, a knock, and the answer of another node. */
void
follow_note_reply(struct follow *follow, const struct reply *reply, clock_ms_t now);
void follow_note_knock(struct follow *follow, bool has_leader, clock_ms_t now);
void follow_note_peer(
    struct follow *follow, size_t peer, clock_ms_t replied, clock_ms_t now);

/* The leader's check, this node's or another's, says that its controller is slow. */
void follow_note_slow(struct follow *follow, clock_ms_t now);

/* Whether the web UI has a way to the leader's controller. */
bool follow_reaches_leader(const struct follow *follow, clock_ms_t now);

/* Whether users must leave this node, since others have and it has not, for long. */
bool follow_is_cut_off(const struct follow *follow);

/* Whether it has asked in vain for longer than an election takes. */
bool follow_is_leaderless(const struct follow *follow, clock_ms_t now);

/* There is no leader, or one so new that other nodes may not have reached it yet. */
bool follow_awaits_leader(const struct follow *follow, clock_ms_t now);

#endif
