#include "probes/exclusion.h"

#include "failover/own_network.h"
#include "haproxy/haproxy_stat.h"

/* A move can cost users their login, so one bad round is not enough. */
#define FAILED_ROUNDS 2

#define KEY " table " WAY_EXCLUSIONS " key "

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

/* Returns the id of the first server that is UP and usable, or -1. */
static int
find_substitute(const struct ways *ways, int forward, const struct text *report)
{
	AUTO_FREE char *copy = copy_string(text_string(report));
	struct haproxy_server server;

	for (char *rest = copy; haproxy_next_server(&rest, &server);)
		if (server.backend_id == forward && starts_with(server.status, "UP") &&
		    !count_failures(ways, forward, server.name))
			return server.id;
	return -1;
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
			if (!*server.tracked)
				sum.id = server.id;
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
static enum way_users
judge_users(const struct way *way, const struct way_state *state,
    const struct haproxy_server *sum)
{
	bool is_refused =
	    state->users == WAY_NEWCOMERS_FAIL || sum->retries > state->retries;
	unsigned connections = 0;

	if (state->users == WAY_USERS_FAIL)
		return WAY_USERS_FAIL;
	if (sum->sessions || is_refused) {
		connections = own_network_find_connections(&way->address, way->port);
		if (way->other_port)
			connections |= own_network_find_connections(
			    &way->address, way->other_port);
	}
	if (connections & CONNECTION_STUCK)
		return WAY_USERS_FAIL;
	if (is_refused ||
	    (connections & CONNECTION_PENDING && sum->connects > state->connects))
		return connections & CONNECTION_ALIVE ? WAY_NEWCOMERS_FAIL
						      : WAY_USERS_FAIL;
	if (state->use != WAY_EXCLUDED && (sum->sessions || sum->total > state->total))
		return WAY_USERS_WORK;
	return state->users;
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
	else
		state->users = judge_users(way, state, &sum);
	state->total = sum.total;
	state->connects = sum.connects;
	state->retries = sum.retries;
}

static void
log_use(const struct way *way, enum way_use use)
{
	if (use == WAY_EXCLUDED)
		log_warnx("%s does not work: sending users to other nodes", way->name);
	else if (use == WAY_AVOIDED)
		log_warnx("%s takes no new connections: sending those to another node",
		    way->name);
	else
		log_info("%s may be used again", way->name);
}

/* An avoidance ends when its entries expire. */
static void
steer_users(
    struct ways *ways, size_t i, const struct text *report, struct text *commands)
{
	const struct way *way = &ways->list.at[i];
	struct way_state *state = &ways->states[i];
	enum way_use before = state->use;
	int substitute = count_failures(ways, way->forward, way->node) >= FAILED_ROUNDS
			     ? find_substitute(ways, way->forward, report)
			     : -1;

	if (substitute < 0)
		state->use = WAY_USED;
	else if (ways->list.can_avoid && state->users == WAY_NEWCOMERS_FAIL)
		state->use = WAY_AVOIDED;
	else
		state->use = WAY_EXCLUDED;
	if (state->use == WAY_AVOIDED)
		text_addf(commands,
		    ";set" KEY "%d:%d" WAY_AVOIDED_KEY ";set" KEY
		    "%d:%d" WAY_SUBSTITUTE_KEY,
		    sum_servers(way, report).id, way->forward, substitute,
		    way->forward);
	if (state->use == WAY_EXCLUDED)
		text_addf(commands, ";set" KEY "%s:%d", way->node, way->forward);
	else if (before == WAY_EXCLUDED)
		text_addf(commands, ";clear" KEY "%s:%d", way->node, way->forward);
	if (state->use != before)
		log_use(way, state->use);
}

void
exclusion_tick(struct ways *ways, const struct text *report, struct text *commands)
{
	for (size_t i = 0; i < ways->list.count; i++)
		if (ways->list.at[i].kind == WAY_TO_NODE)
			follow_users(&ways->list.at[i], &ways->states[i], report,
			    ways->second == 1);
	for (size_t i = 0; ways->list.can_exclude && i < ways->list.count; i++)
		if (ways->list.at[i].kind == WAY_TO_NODE)
			steer_users(ways, i, report, commands);
}
