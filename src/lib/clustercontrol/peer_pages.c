#include "clustercontrol/peer_pages.h"

#include <stdlib.h>

#include "clustercontrol/peer_check.h"
#include "clustercontrol/timing.h"

void
peer_pages_clear(struct peer_pages *pages)
{
	FOR_EACH (peer, pages->peers, NODES_MAX)
		transfer_clear(&peer->request);
}

void
peer_pages_ask(struct peer_pages *pages, const struct config *config, CURLM *multi)
{
	for (size_t i = 0; i < config->peer_count; i++)
		peer_check_ask(&pages->peers[i].request, multi, config, i, "/health");
}

/* Forwards are named by their ports, because the peer's list may be another. */
static void
note_offers(struct peer_page *peer, const struct forward_list *forwards)
{
	AUTO_FREE char *ports = peer_check_header(&peer->request, HEADER_PAGES);

	for (size_t i = 0; i < forwards->count; i++) {
		peer->offered_until[i] = 0;
		FOR_EACH_WORD (port, ports ? ports : "", " ")
			if (strtol(port, NULL, 10) == forwards->at[i].listen)
				peer->offered_until[i] = clock_now() + UI_ANSWER_MS;
	}
}

/* One lost answer must not send users back to a node without a page. */
bool
peer_pages_finish(
    struct peer_pages *pages, const struct config *config, const struct transfer *ended)
{
	FOR_EACH (peer, pages->peers, config->peer_count) {
		if (ended != &peer->request)
			continue;
		if (ended->code == CURLE_OK)
			note_offers(peer, &config->cluster.forwards);
		return true;
	}
	return false;
}

bool
peer_pages_exist(const struct peer_pages *pages, size_t forward)
{
	clock_ms_t now = clock_now();

	FOR_EACH (peer, pages->peers, NODES_MAX)
		if (now < peer->offered_until[forward])
			return true;
	return false;
}

void
peer_pages_add_header(struct text *response, const struct forward_list *forwards,
    const struct verdict *verdict)
{
	AUTO(text) ports = {0};

	if (!verdict->at_open_port.shown || verdict->is_leaderless)
		return;
	for (size_t i = 0; i < forwards->count; i++)
		if (verdict->ui_open[i] && verdict->has_page[i])
			text_addf(&ports, " %d", forwards->at[i].listen);
	if (ports.length)
		text_addf(response, HEADER_PAGES ":%s\r\n", ports.data);
}
