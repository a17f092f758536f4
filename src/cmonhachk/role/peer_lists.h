/*
 * Finds out whom the s9s clients of the other nodes name as the leader. A check that
 * has no list of its own may believe that its controller leads if a majority of all
 * controllers says so. A check publishes only what its own s9s has printed, so hearsay
 * never circulates, and nobody logs in for this. This module never waits: the caller
 * runs the CURLM handle.
 */
#ifndef CMONHA_ROLE_PEER_LISTS_H
#define CMONHA_ROLE_PEER_LISTS_H

#include "clustercontrol/config.h"
#include "http/transfer.h"

/* This structure must be zeroed before its first use. */
struct peer_lists {
	struct transfer requests[NODES_MAX]; /* in the order of the configuration */
	/*
	 * These are the times of each peer's last list. A list that does not name this
	 * node counts as expired.
	 */
	clock_ms_t asked[NODES_MAX], expires[NODES_MAX];
	clock_ms_t due;
};

void peer_lists_clear(struct peer_lists *lists, const struct config *config);

/* Asks the other checks, if that is due. */
void
peer_lists_query(struct peer_lists *lists, const struct config *config, CURLM *multi);

/* Handles a finished transfer. Returns false if it belongs to another module. */
bool peer_lists_finish(struct peer_lists *lists, const struct config *config,
    const struct transfer *ended);

/*
 * Returns the latest time since which a majority has listed this node as the leader, in
 * lists that have not expired, or NEVER if there is no such majority.
 */
clock_ms_t peer_lists_date(
    const struct peer_lists *lists, const struct config *config, clock_ms_t now);

#endif
