/*
 * The pings of the other controllers. Owns their contacts and their pace, and keeps
 * what quorum.h judges up to date. Never waits: the caller runs the CURLM handle.
 */
#ifndef CMONHA_PROBE_PEERS_H
#define CMONHA_PROBE_PEERS_H

#include "probe/contact.h"

struct peer_pings {
	const struct config *config;
	struct contact contacts[NODES_MAX]; /* both as in the configuration */
	struct peer_state states[NODES_MAX];
	CURLM *multi;
	struct transfer checks[NODES_MAX];
	clock_ms_t checks_due;
	/* The own controller does not answer the ping as a CMON either: s9s decides. */
	bool any_response_counts;
};

void
peer_pings_init(struct peer_pings *peers, const struct config *config, CURLM *multi);
void peer_pings_clear(struct peer_pings *peers);

/* Begins the pings that are due; see timing.h. */
void peer_pings_query(struct peer_pings *peers);

/*
 * Where pings name no role, only a peer's check knows whether its controller claims to
 * lead. Asks the checks, if that is due. One that is silent counts against nobody.
 */
void peer_pings_ask_claims(struct peer_pings *peers);

/* Takes the end of a transfer. False: it is none of these. */
bool peer_pings_finish(struct peer_pings *peers, const struct transfer *ended);

/* To be called after libcurl has worked. */
void peer_pings_tend(struct peer_pings *peers);

/* Whether one of them takes longer than a round waits. */
bool peer_pings_are_slow(const struct peer_pings *peers, clock_ms_t now);

#endif
