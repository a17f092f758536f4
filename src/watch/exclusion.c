#include "watch/exclusion.h"

#include "haproxy/haproxy_stat.h"
#include "watch/own_network.h"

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
		bool counts =
		    way->kind == WAY_TO_NODE
			? way->forward == forward && state->users != WAY_USERS_WORK
			: way->kind == WAY_TO_PROXY && state->fault.is_stalled;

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

/* Adds up the node's servers in the forward's backend and in the one that tracks it. */
static struct haproxy_server
sum_servers(const struct way *way, const struct text *report)
{
	AUTO_FREE char *copy = copy_string(text_string(report));
	struct haproxy_server server, sum = {0};

	for (char *rest = copy; haproxy_next_server(&rest, &server);)
		if (streq(server.name, way->node) &&
		    (server.backend_id == way->forward || *server.tracked)) {
			sum.sessions += server.sessions;
			sum.total += server.total;
			sum.connects += server.connects;
			sum.retries += server.retries;
		}
	return sum;
}

/*
 * HAProxy counts no error for a connection that hangs, or whose user gives up before
 * the first retry. The kernel knows of both.
 */
static bool
do_users_fail(const struct way *way, const struct way_state *state,
    const struct haproxy_server *sum)
{
	const int ports[] = {way->port, way->other_port};

	FOR_EACH_OF (port, ports)
		if (*port && sum->sessions &&
		    own_network_has_stuck_connection(
			&way->address, *port, sum->connects > state->connects))
			return true;
	return sum->retries > state->retries;
}

/* The counters are read only from the start of a round until a probe passes. */
static void
follow_users(const struct way *way, struct way_state *state, const struct text *report,
    bool round_begins)
{
	struct haproxy_server sum;

	if (state->is_settled && !state->failed_rounds)
		return;
	sum = sum_servers(way, report);
	if (round_begins && !state->failed_rounds)
		state->users = WAY_USERS_ABSENT;
	else if (state->users == WAY_USERS_FAIL || do_users_fail(way, state, &sum))
		state->users = WAY_USERS_FAIL;
	else if (!state->is_excluded && (sum.sessions || sum.total > state->total))
		state->users = WAY_USERS_WORK;
	state->total = sum.total;
	state->connects = sum.connects;
	state->retries = sum.retries;
}

void
exclusion_tick(struct ways *ways, const struct text *report, struct text *commands)
{
	for (size_t i = 0; i < ways->list.count; i++)
		if (ways->list.at[i].kind == WAY_TO_NODE)
			follow_users(&ways->list.at[i], &ways->states[i], report,
			    ways->second == 1);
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
