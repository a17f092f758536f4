#include "watch/exclusion.h"

#include "haproxy/haproxy_stat.h"

/* A move can cost users their login, so one bad round is not enough. */
#define FAILED_ROUNDS 2

/*
 * Returns for how many rounds this proxy has been unable to use that node. The probe of
 * a web UI only connects, so a link that loses large frames shows at the node's HAProxy
 * instead.
 */
static int
count_failures(const struct ways *ways, int forward, const char *node)
{
	int rounds = 0;

	for (size_t i = 0; i < ways->list.count; i++) {
		const struct way *way = &ways->list.at[i];
		const struct way_state *state = &ways->states[i];
		bool counts = way->kind == WAY_TO_NODE ? way->forward == forward
						       : way->kind == WAY_TO_PROXY &&
							     state->fault.is_stalled;

		if (counts && streq(way->node, node) && state->failed_rounds > rounds)
			rounds = state->failed_rounds;
	}
	return rounds;
}

static bool
has_usable_server(const struct ways *ways, int forward, const struct text *report)
{
	AUTO_FREE char *copy = copy_string(text_string(report));
	struct haproxy_server server;

	for (char *rest = copy; haproxy_next_server(&rest, &server);)
		if (server.backend_id == forward && starts_with(server.status, "UP") &&
		    !count_failures(ways, forward, server.name))
			return true;
	return false;
}

void
exclusion_tick(struct ways *ways, const struct text *report, struct text *commands)
{
	for (size_t i = 0; ways->list.can_exclude && i < ways->list.count; i++) {
		const struct way *way = &ways->list.at[i];
		bool was_excluded = ways->states[i].is_excluded;
		bool is_excluded =
		    way->kind == WAY_TO_NODE &&
		    count_failures(ways, way->forward, way->node) >= FAILED_ROUNDS &&
		    has_usable_server(ways, way->forward, report);

		if (is_excluded || was_excluded)
			text_addf(commands, ";%s table " WAY_EXCLUSIONS " key %s:%d",
			    is_excluded ? "set" : "clear", way->node, way->forward);
		if (is_excluded && !was_excluded)
			log_warnx("%s does not work: sending users to other nodes",
			    way->name);
		else if (was_excluded && !is_excluded)
			log_info("%s may be used again", way->name);
		ways->states[i].is_excluded = is_excluded;
	}
}
