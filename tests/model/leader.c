/*
 * Whose data a person sees. Controllers, links and HAProxy's health checks are models;
 * whether a leader is believed (probe/quorum.c) and whether people must leave a web UI
 * (probe/follow.c) the product decides. The person may be at any node's HAProxy, and on
 * any server that is up there. Faults are counted as in holder.c.
 */
#include <string.h>

#include "probe/follow.h"
#include "probe/quorum.h"
#include "probe/timing.h"
#include "search.h"

#define TICK_MS FOLLOW_INTERVAL_MS
/* Eight checks without an answer take 2.4 s; eight that say no, less than a tick. */
#define SILENT_TICKS   5
#define FAULTS_ALLOWED 2 /* an election is one */
#define PEERS          (NODES - 1)

enum fault { FROZEN, SILENT, CUT_FROM_NEXT, STOPPED, LIES, FAULTS };

static const char *const commands[FAULTS][2] = {
    [FROZEN] = {"freeze @", "thaw @"},
    [SILENT] = {"cut @ silent", "heal @"},
    [CUT_FROM_NEXT] = {"partition '@|+'", "heal @"},
    [STOPPED] = {"exec @ systemctl stop cmon", "exec @ systemctl start cmon"},
    [LIES] = {"sim @ fault claim-leader", "sim @ fault none"},
};

enum { TICK, ELECT, TOGGLE = ELECT + NODES };
enum { WELL, UNCONTRADICTED, WRONG_DATA, NO_DATA, SITUATIONS };

/* cmonha-ui(7) has them under GUARANTEES. */
static const struct situation situations[SITUATIONS] = {
    [UNCONTRADICTED] = {"a second leader with a majority that cannot reach the first",
	WITH_ITS_CAUSE},
    [WRONG_DATA] = {"people get the data of another controller than the leader", 500},
    [NO_DATA] = {"people get nothing, though the leader is visible", 4500},
};

/* It is always the time 0, so that states repeat: what has happened moves back. */
struct host {
	struct peer_state peers[PEERS];
	clock_ms_t reached, peers_reached[PEERS], cut_off_since; /* of struct follow */
	bool faults[FAULTS];
	bool leads;                             /* its controller thinks so */
	bool speaks, is_shown, reaches;         /* what its check answers */
	uint8_t uis[NODES], controllers[NODES]; /* HAProxy: ticks until it is down */
};

struct run {
	struct host hosts[NODES];
	int leader; /* who was elected last */
	int faults; /* since it was whole and calm */
	bool follows;
};

static int
peer_of(int node, int number)
{
	return (node + 1 + number) % NODES;
}

static bool
is_reached(const struct run *run, int from, int to)
{
	const bool *a = run->hosts[from].faults, *b = run->hosts[to].faults;

	return !a[FROZEN] && !b[FROZEN] &&
	       (from == to || !(a[SILENT] || b[SILENT] ||
				  (peer_of(from, 0) == to ? a : b)[CUT_FROM_NEXT]));
}

static bool
replies(const struct run *run, int from, int to)
{
	return is_reached(run, from, to) && !run->hosts[to].faults[STOPPED];
}

static bool
claims(const struct host *host)
{
	return !host->faults[STOPPED] && (host->leads || host->faults[LIES]);
}

static bool
has_majority(const struct run *run, int node)
{
	return replies(run, node, node) && (replies(run, node, peer_of(node, 0)) ||
					       replies(run, node, peer_of(node, 1)));
}

/* The controller whose data the web UI of a node shows, or -1. */
static int
source(const struct run *run, int node)
{
	for (int to = 0; to < NODES; to++)
		if (run->follows ? run->hosts[node].controllers[to] : to == node)
			return replies(run, node, to) ? to : -1;
	return -1;
}

/* Beyond the limit one age is like another. */
static void
age(clock_ms_t *time, int limit)
{
	if (*time != NEVER && *time > -limit)
		*time -= TICK_MS;
}

/* A round whose deadline has come. */
static void
run_quorum(struct run *run, int node)
{
	struct host *host = &run->hosts[node];
	const struct quorum_input input = {
	    .peers = host->peers, .count = PEERS, .required = true};

	for (int i = 0; i < PEERS; i++) {
		struct peer_state *peer = &host->peers[i];
		int other = peer_of(node, i);

		age(&peer->last_answer, 2 * PEER_MEMORY_MS);
		peer->answered = claims(host) && replies(run, node, other);
		if (claims(host) && is_reached(run, node, other))
			peer->failed = !peer->answered;
		if (peer->answered)
			peer->last_answer = 0;
		peer->last_role = peer->answered && claims(&run->hosts[other])
				      ? ROLE_LEADER
				      : ROLE_FOLLOWER;
	}
	host->speaks = claims(host) && quorum_judge(&input, 0).reason == REASON_LEADER;
	host->is_shown = host->speaks;
}

static void
run_follow(struct run *run, int node)
{
	static const struct config config = {.peer_count = PEERS};
	static struct follow follow = {.config = &config};
	struct host *host = &run->hosts[node];
	int controller = source(run, node);

	age(&host->reached, 2 * FOLLOW_MEMORY_MS + FOLLOW_INTERVAL_MS);
	age(&host->cut_off_since, FOLLOW_PATIENCE_MS);
	if (controller >= 0 && claims(&run->hosts[controller]))
		host->reached = 0;
	follow.reached = host->reached;
	follow.cut_off_since = host->cut_off_since;
	host->reaches = follow_reaches_leader(&follow, 0);
	for (int i = 0; i < PEERS; i++) {
		int other = peer_of(node, i);

		age(&host->peers_reached[i], FOLLOW_MEMORY_MS);
		if (!host->reaches && is_reached(run, node, other) &&
		    run->hosts[other].reaches)
			host->peers_reached[i] = 0;
		follow.peers[i].reached = host->peers_reached[i];
	}
	follow_judge(&follow, 0);
	host->cut_off_since = follow.cut_off_since;
	host->is_shown = !follow_is_cut_off(&follow, 0);
}

static void
check_server(uint8_t *server, bool answers, bool is_well)
{
	if (answers)
		*server = is_well ? SILENT_TICKS : 0;
	else if (*server)
		--*server;
}

static void
tick(struct run *run)
{
	struct host *hosts = run->hosts;

	for (int node = 0; node < NODES; node++) {
		if (hosts[node].faults[FROZEN])
			continue;
		if (node != run->leader && replies(run, node, run->leader))
			hosts[node].leads = false;
		run_quorum(run, node);
		if (run->follows)
			run_follow(run, node);
	}
	for (int node = 0; node < NODES; node++)
		for (int to = 0; to < NODES && !hosts[node].faults[FROZEN]; to++) {
			bool answers = is_reached(run, node, to);

			check_server(&hosts[node].uis[to], answers, hosts[to].is_shown);
			check_server(
			    &hosts[node].controllers[to], answers, hosts[to].speaks);
		}
}

static int
judge_proxy(const struct run *run, int proxy, bool is_disputed)
{
	bool has_server = false, has_blank = false;

	for (int server = 0; server < NODES; server++) {
		int shown = is_reached(run, proxy, server) ? source(run, server) : -1;

		if (!run->hosts[proxy].uis[server])
			continue;
		if (shown >= 0 && shown != run->leader)
			return WRONG_DATA;
		has_server = true;
		has_blank |= shown < 0;
	}
	/* Of two that contradict each other neither is believed. */
	return (has_blank || !has_server) && !is_disputed ? NO_DATA : WELL;
}

static int
judge(const void *state)
{
	const struct run *run = state;
	int leader = run->leader, found = WELL;
	bool is_disputed = false;

	if (!run->hosts[leader].leads || !has_majority(run, leader))
		return WELL;
	for (int i = 0; i < PEERS; i++) {
		int other = peer_of(leader, i);

		if (claims(&run->hosts[other]) && is_reached(run, leader, other))
			is_disputed = true;
		else if (claims(&run->hosts[other]) && has_majority(run, other))
			return UNCONTRADICTED;
	}
	for (int proxy = 0; proxy < NODES && found != WRONG_DATA; proxy++) {
		int here = is_reached(run, proxy, leader)
			       ? judge_proxy(run, proxy, is_disputed)
			       : WELL;

		found = here ? here : found;
	}
	return found;
}

static bool
is_possible(const void *state, int step)
{
	const struct run *run = state;
	int node = (step - ELECT) % NODES;
	bool may_fail = run->faults < FAULTS_ALLOWED;

	if (step < TOGGLE)
		return may_fail && !run->hosts[node].leads && has_majority(run, node);
	return may_fail || run->hosts[node].faults[(step - TOGGLE) / NODES];
}

static void
step(void *state, int number)
{
	struct run *run = state;
	int node = (number - ELECT) % NODES;
	char before[sizeof(*run)];

	if (number == TICK) {
		bool is_whole = true;

		memcpy(before, state, sizeof(before));
		tick(run);
		for (int i = 0; i < NODES; i++)
			is_whole &= !memchr(run->hosts[i].faults, true, FAULTS);
		if (is_whole && memcmp(before, state, sizeof(before)) == 0)
			run->faults = 0;
	} else if (number < TOGGLE) {
		for (int other = 0; other < NODES; other++)
			if (is_reached(run, node, other))
				run->hosts[other].leads = other == node;
		run->leader = node;
		run->faults++;
	} else {
		struct host *host = &run->hosts[node];
		bool *fault = &host->faults[(number - TOGGLE) / NODES];

		*fault = !*fault;
		run->faults += *fault;
		host->leads &= !host->faults[STOPPED];
	}
}

static const char *
begin(void *state, int scenario)
{
	static const char *const names[] = {"follow = no", "follow = yes", NULL};
	struct run *run = memset(state, 0, sizeof(*run));

	run->follows = scenario == 1;
	run->hosts[0].leads = true;
	for (int i = 0; i < 20; i++)
		tick(run);
	return names[scenario];
}

static void
name_step(const void *state, int step, struct text *name)
{
	const struct run *run = state;
	int node = (step - ELECT) % NODES, fault = (step - TOGGLE) / NODES;

	search_name_command(name,
	    step < TOGGLE ? "lead @" : commands[fault][run->hosts[node].faults[fault]],
	    node);
}

static void
name_state(const void *state, struct text *name)
{
	const struct host *hosts = ((const struct run *)state)->hosts;

	for (int node = 0; node < NODES; node++)
		text_addf(name, " %s%s", claims(&hosts[node]) ? "leader" : "follower",
		    hosts[node].is_shown ? "+people" : "");
}

int
main(int argc, char **argv)
{
	static const struct model model = {sizeof(struct run), TICK_MS,
	    TOGGLE + FAULTS * NODES, situations, SITUATIONS, begin, is_possible, step,
	    judge, name_step, name_state};

	return search_main(&model, argc, argv);
}
