/*
 * The role of this node's controller, and the mode in which it works. The ping decides
 * if it names a role; otherwise the list of s9s does, or the evidence of a pool, or
 * the lists of the other nodes. Owns
 * the pings of that controller. Never asks whether a leader is to be believed (see
 * quorum.h), and never waits: the caller runs the CURLM handle.
 */
#ifndef CMONHA_PROBE_ROLE_H
#define CMONHA_PROBE_ROLE_H

#include "base/listener.h"
#include "probe/contact.h"
#include "probe/mode.h"
#include "probe/peer_lists.h"

struct own_role {
	const struct config *config;
	struct contact contact;
	struct reply foreign; /* in place of a refusal, if an endpoint was left out */
	struct mode_evidence evidence;
	struct peer_lists peer_lists;
	clock_ms_t listed_after;   /* an older list is about another state; or NEVER */
	clock_ms_t unlisted_since; /* s9s has been awaited since then; or NEVER */

	/* What own_role_judge() has found. */
	struct reply ping;  /* the outcome that stands; a time-out if none does */
	struct reply reply; /* that decides, of either source */
	enum source source;
	enum mode mode;
	char doubt[REPLY_DETAIL];     /* as in the verdict */
	clock_ms_t dated;             /* when the question for `reply` was asked */
	char s9s_fault[REPLY_DETAIL]; /* as in the verdict */
	bool has_list;                /* of its own s9s, and it counts */
	bool needs_list, lacks_list;
	bool awaits_list; /* it is lacking, and may still come */
};

void own_role_init(struct own_role *own, const struct config *config, CURLM *multi);
void own_role_clear(struct own_role *own);

/* Begins a ping if one is due, but none to a listener that is not trusted. */
void own_role_query(struct own_role *own, const struct listeners *listeners);

/* Takes the end of a transfer. False: it is none of these. */
bool own_role_finish(struct own_role *own, const struct transfer *ended);

/* Whether the last outcome of a ping still stands. */
bool own_role_is_known(const struct own_role *own, clock_ms_t now);

/* Until when a round should wait for the open ping; NEVER: not at all. */
clock_ms_t own_role_awaited_until(const struct own_role *own, clock_ms_t now);

/*
 * Decides by what is known, and begins the queries of what else is needed. A check that
 * is not resident has nobody to run s9s for it, and does so here until the deadline.
 */
void own_role_judge(struct own_role *own, clock_ms_t deadline);

/* Whether the first evidence of a pool is on its way; and the judgement after it. */
bool own_role_awaits_evidence(const struct own_role *own);
void own_role_judge_again(struct own_role *own);

/* A controller of a pool, or one that stands alone, has no leader. */
bool own_role_needs_no_leader(const struct own_role *own);

/* When the next ping is due, or the outcome stops standing. */
clock_ms_t own_role_next_change(const struct own_role *own);

#endif
