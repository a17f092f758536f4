/*
 * Whose data a person sees. Controllers, links and HAProxy's health checks are models;
 * whether a leader is believed (role/quorum.c) and whether people must leave a web UI
 * (role/follow.c) the product decides. The person may be at any node's HAProxy, and on
 * any server that is up there. Faults are counted as in holder.c. A slow controller
 * decides on its reply at once and delivers it late, which makes it as stale as can be.
 */
#include <string.h>

#include "clustercontrol/timing.h"
#include "role/follow.h"
#include "role/quorum.h"
#include "search.h"

#define TICK_MS FOLLOW_INTERVAL_MS
/* Eight checks without an answer take 2.4 s; eight that say no, less than a tick. */
#define SILENT_TICKS   5
#define FAULTS_ALLOWED 2 /* an election counts as a fault */
#define SLOW_TICKS     3
#define SLOW_REPLY_MS  (SLOW_TICKS * TICK_MS)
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
enum {
	WELL,
	UNCONTRADICTED,
	WRONG_DATA,
	NO_DATA,
	SLOW_WRONG_DATA,
	SLOW_NO_DATA,
	SITUATIONS
};

/* cmonha-ui-failover(7) lists these bounds under GUARANTEES. */
static const struct situation situations[SITUATIONS] = {
    [UNCONTRADICTED] = {"a second leader with a majority that cannot reach the first",
	WITH_ITS_CAUSE},
    [WRONG_DATA] = {"people get the data of another controller than the leader", 500},
    [NO_DATA] = {"people get nothing, though the leader is visible", 4500},
    [SLOW_WRONG_DATA] = {"with slow replies, people get the data of another controller",
	1500 + 3 * SLOW_REPLY_MS},
    [SLOW_NO_DATA] = {"with slow replies, people get nothing",
	4500 + 3 * SLOW_REPLY_MS},
};

/* An open ping. */
struct ping {
	uint8_t ticks; /* the ping's age plus one, or 0 if none is open */
	bool says_leader;
};

/* The present is always time 0, so that states repeat: past events move back. */
struct host {
	struct peer_state peers[PEERS];
	clock_ms_t claimed_at, claim_since; /* as its check knows them; or NEVER */
	clock_ms_t replied, cut_off_since;  /* of struct follow */
	struct ping own_ping, pings[PEERS];
	bool is_slow;
	bool faults[FAULTS];
	bool leads;                             /* its controller thinks so */
	bool speaks, is_shown, reaches;         /* what its check answers */
	uint8_t uis[NODES], controllers[NODES]; /* HAProxy: ticks until it is down */
};

struct run {
	struct host hosts[NODES];
	int leader; /* who was elected last */
	int faults; /* since the cluster was last recovered and calm */
	bool follows, has_slow;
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

/* Returns the controller whose data the web UI of a node shows, or -1. */
static int
source(const struct run *run, int node)
{
	for (int to = 0; to < NODES; to++)
		if (run->follows ? run->hosts[node].controllers[to] : to == node)
			return replies(run, node, to) ? to : -1;
	return -1;
}

/* Moves a time one tick back. All ages beyond the limit count as equal. */
static void
age(clock_ms_t *time, int limit)
{
	if (*time != NEVER && *time > -limit)
		*time -= TICK_MS;
}

/* Moves a time one tick back, and resets it to NEVER at the limit. */
static void
forget(clock_ms_t *time, int limit)
{
	age(time, limit);
	if (*time <= -limit)
		*time = NEVER;
}

/*
 * Returns whether the reply comes in this tick; `asked` is then the date of its claim.
 */
static bool
run_ping(const struct run *run, int from, int to, struct ping *ping, clock_ms_t *asked)
{
	const struct host *target = &run->hosts[to];

	if (!replies(run, from, to)) {
		*ping = (struct ping){0};
		return false;
	}
	if (ping->ticks++ == 0)
		ping->says_leader = claims(target);
	if (target->is_slow && ping->ticks <= SLOW_TICKS)
		return false;
	*asked = (clock_ms_t)(1 - ping->ticks) * TICK_MS;
	ping->ticks = 0;
	return true;
}

#define CLAIM_MEMORY_MS (3 * (SLOW_REPLY_MS + TICK_MS))

static void
run_own_ping(struct run *run, int node)
{
	struct host *host = &run->hosts[node];
	clock_ms_t asked;

	age(&host->claimed_at, CLAIM_MEMORY_MS);
	age(&host->claim_since, CLAIM_MEMORY_MS);
	if (run_ping(run, node, node, &host->own_ping, &asked))
		host->claimed_at = host->own_ping.says_leader ? asked : NEVER;
	if (host->faults[STOPPED])
		host->claimed_at = NEVER;
	if (host->claimed_at == NEVER || host->claim_since == NEVER)
		host->claim_since = host->claimed_at;
}

/*
 * No controller of this model hangs, so a reply stands for as long as its host is
 * heard.
 */
static void
age_peer(struct peer_state *peer)
{
	forget(&peer->heard_until, 0);
	forget(&peer->claims_until, 0);
	forget(&peer->claimed_at, CLAIM_MEMORY_MS);
	forget(&peer->claimed_before, CLAIM_MEMORY_MS);
	/* These times only affect the wording. */
	peer->claim_since = peer->last_answer = NEVER;
	if (peer->heard_until == NEVER && peer->claimed_at == NEVER)
		peer_state_init(peer);
}

static void
run_peer_ping(struct run *run, int node, int number)
{
	struct host *host = &run->hosts[node];
	struct peer_state *peer = &host->peers[number];
	struct ping *ping = &host->pings[number];
	int other = peer_of(node, number);
	clock_ms_t asked;

	age_peer(peer);
	if (host->claimed_at == NEVER && !ping->ticks)
		return;
	if (run_ping(run, node, other, ping, &asked))
		quorum_note_reply(peer,
		    &(struct reply){
			.role = ping->says_leader ? ROLE_LEADER : ROLE_FOLLOWER},
		    asked, 0, PEER_FRESH_MS);
	else if (ping->ticks)
		peer->heard_until = PEER_MEMORY_MS; /* its kernel acknowledges */
	else if (is_reached(run, node, other))
		quorum_note_failure(peer, REASON_REFUSED);
}

/* Runs a round whose deadline has come. */
static void
run_quorum(struct run *run, int node)
{
	struct host *host = &run->hosts[node];
	struct quorum_input input = {
	    .peers = host->peers, .count = PEERS, .required = true};

	run_own_ping(run, node);
	for (int i = 0; i < PEERS; i++)
		run_peer_ping(run, node, i);
	input.claimed_at = host->claimed_at;
	input.claim_since = host->claim_since;
	host->speaks = host->claimed_at != NEVER &&
		       quorum_judge(&input, 0).reason == REASON_LEADER;
	host->is_shown = host->speaks;
}

/* A slow leader counts as replying, as follow_query() has it. */
static void
run_follow(struct run *run, int node)
{
	static const struct config config = {.peer_count = PEERS};
	static struct follow follow = {.config = &config};
	struct host *host = &run->hosts[node];
	int controller = source(run, node);
	bool is_answered = controller >= 0 && claims(&run->hosts[controller]);

	forget(&host->replied, 2 * FOLLOW_MEMORY_MS);
	age(&host->cut_off_since, FOLLOW_PATIENCE_MS + 2 * FOLLOW_MEMORY_MS);
	follow.replied = follow.reached = host->replied;
	follow.cut_off_since = host->cut_off_since;
	for (int i = 0; i < PEERS; i++) {
		const struct host *other = &run->hosts[peer_of(node, i)];

		follow.peers[i].replied =
		    is_reached(run, node, peer_of(node, i)) && other->reaches
			? other->replied
			: NEVER;
	}
	follow_note_peer(&follow, 0, follow.peers[0].replied, 0);
	if (is_answered)
		follow_note_reply(&follow,
		    &(struct reply){.role = ROLE_LEADER, .is_from_cmon = true}, 0);
	host->replied = follow.replied;
	host->cut_off_since = follow.cut_off_since;
	host->reaches = follow_reaches_leader(&follow, 0);
	host->is_shown = !follow_is_cut_off(&follow);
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
	/* If two leaders contradict each other, neither is believed. */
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
	if (found && run->has_slow)
		return found == WRONG_DATA ? SLOW_WRONG_DATA : SLOW_NO_DATA;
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
	static const struct {
		const char *name;
		bool follows;
		unsigned slow; /* a bit for each node */
	} scenarios[] = {{"follow = no", false, 0}, {"follow = yes", true, 0},
	    {"follow = no, cc1 is slow", false, 1},
	    {"follow = no, cc1 alone is fast", false, 6},
	    {"follow = yes, all are slow", true, 7}, {NULL, false, 0}};
	struct run *run = memset(state, 0, sizeof(*run));

	run->follows = scenarios[scenario].follows;
	run->has_slow = scenarios[scenario].slow;
	for (int i = 0; i < NODES; i++) {
		struct host *host = &run->hosts[i];

		host->is_slow = scenarios[scenario].slow & 1U << i;
		host->claimed_at = host->claim_since = NEVER;
		host->replied = host->cut_off_since = NEVER;
		FOR_EACH_OF (peer, host->peers)
			peer_state_init(peer);
	}
	run->hosts[0].leads = true;
	for (int i = 0; i < 40; i++)
		tick(run);
	return scenarios[scenario].name;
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
