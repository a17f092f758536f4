/*
 * Finds out which forwards have a page on another node that may have users. The other
 * checks are asked only while this node lacks a page. This module never waits: the
 * caller runs the CURLM handle.
 */
#ifndef CMONHA_CLUSTERCONTROL_PEER_PAGES_H
#define CMONHA_CLUSTERCONTROL_PEER_PAGES_H

#include "clustercontrol/config.h"
#include "http/transfer.h"

struct peer_page {
	struct transfer request;
	clock_ms_t offered_until[FORWARDS_MAX]; /* as in this node's list of forwards */
};

/* This structure starts zeroed. */
struct peer_pages {
	struct peer_page peers[NODES_MAX]; /* in the order of the configuration */
};

void peer_pages_clear(struct peer_pages *pages);

/* Begins a query to each peer that has none open. */
void
peer_pages_ask(struct peer_pages *pages, const struct config *config, CURLM *multi);

/* Handles a finished transfer. Returns false if it belongs to another module. */
bool peer_pages_finish(struct peer_pages *pages, const struct config *config,
    const struct transfer *ended);

/* Returns whether another node offers a page at the forward with this index. */
bool peer_pages_exist(const struct peer_pages *pages, size_t forward);

/* Appends the header by which this node answers such a query, if it offers a page. */
void peer_pages_add_header(struct text *response, const struct forward_list *forwards,
    const struct verdict *verdict);

#endif
