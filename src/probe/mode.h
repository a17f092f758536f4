/*
 * Whether controllers that name no role are a pool, although no --pool says so. That
 * takes one pool_id that all of them share, and no sign of CMON HA on any node. Owns
 * the query of the own controller's ID, and what the other nodes' checks have said: a
 * pool's controllers may listen on loopback alone. Never waits: the caller runs the
 * CURLM handle.
 */
#ifndef CMONHA_PROBE_MODE_H
#define CMONHA_PROBE_MODE_H

#include "probe/rpc.h"

struct mode_peer {
	struct transfer request;
	bool was_asked;
	char evidence[EVIDENCE_MAX]; /* its latest; "": it has told none */
};

struct mode_evidence {
	const struct config *config;
	CURLM *multi;
	struct transfer request; /* for the ID; started NEVER: none yet */
	bool has_info;
	struct reply info;
	bool saw_ha; /* a Redirect, or a leader in the list of s9s */
	bool is_pool;
	struct mode_peer peers[NODES_MAX]; /* as in the configuration */
	clock_ms_t peers_asked;
};

void mode_init(struct mode_evidence *mode, const struct config *config, CURLM *multi);
void mode_clear(struct mode_evidence *mode);

/* Begins the requests that are due. `own` is where the controller has replied. */
void mode_query(struct mode_evidence *mode, const struct endpoint *own);

/* Takes the end of a transfer. False: it is none of these. */
bool mode_finish(struct mode_evidence *mode, const struct transfer *ended);

/* Looks for a sign of CMON HA, or of its end, in a ping's outcome or a list. */
void mode_note(struct mode_evidence *mode, const struct reply *reply);

/* Whether the own controller, or another node, has not had its say yet. */
bool mode_is_pending(const struct mode_evidence *mode);

/*
 * Whether it is a pool. While evidence is missing, also that of s9s (`awaits_list`),
 * the previous judgement holds unless something contradicts it.
 */
bool mode_judge(struct mode_evidence *mode, bool awaits_list);

/* What this node tells the others, given the role that it has found. */
void mode_tell(
    const struct mode_evidence *mode, enum role claim, char text[static EVIDENCE_MAX]);

#endif
