#include "role/peer_lists.h"

#include <sys/param.h>

#include "clustercontrol/peer_check.h"
#include "clustercontrol/timing.h"
#include "s9s/s9s.h"

void
peer_lists_clear(struct peer_lists *lists, const struct config *config)
{
	FOR_EACH (request, lists->requests, config->peer_count)
		transfer_clear(request);
}

void
peer_lists_query(struct peer_lists *lists, const struct config *config, CURLM *multi)
{
	if (clock_left(lists->due) > 0)
		return;
	lists->due = clock_now() + PEER_FRESH_MS;
	for (size_t i = 0; i < config->peer_count; i++)
		peer_check_ask(&lists->requests[i], multi, config, i, "/health");
}

/* A list is valid until it expires, even if its node stops responding. */
static void
note_answer(struct peer_lists *lists, const struct config *config, size_t peer)
{
	const struct transfer *ended = &lists->requests[peer];
	AUTO_FREE char *name = peer_check_header(ended, HEADER_LIST_NAME);
	AUTO_FREE char *address = peer_check_header(ended, HEADER_LIST_ADDRESS);
	int64_t age = peer_check_number(ended, HEADER_LIST_AGE);
	int64_t life = peer_check_number(ended, HEADER_LIST_LIFE);
	bool names_this_node = name && address && age >= 0 && life >= 0 &&
			       s9s_means_this_node(config, name, address);

	if (ended->code != CURLE_OK)
		return;
	lists->asked[peer] = ended->started - age;
	lists->expires[peer] = names_this_node ? ended->started + life : NEVER;
}

bool
peer_lists_finish(
    struct peer_lists *lists, const struct config *config, const struct transfer *ended)
{
	for (size_t i = 0; i < config->peer_count; i++)
		if (ended == &lists->requests[i]) {
			note_answer(lists, config, i);
			return true;
		}
	return false;
}

clock_ms_t
peer_lists_date(
    const struct peer_lists *lists, const struct config *config, clock_ms_t now)
{
	size_t majority = (config->peer_count + 1) / 2 + 1;
	clock_ms_t date = NEVER;

	FOR_EACH (asked, lists->asked, config->peer_count) {
		size_t as_recent = 0;

		for (size_t i = 0; i < config->peer_count; i++)
			as_recent +=
			    now < lists->expires[i] && lists->asked[i] >= *asked;
		if (as_recent >= majority)
			date = MAX(date, *asked);
	}
	return date;
}
