/*
 * Searches the handovers for an unconfirmed defect, of failover/impairment.c. Each
 * node's firewall may bar the peers, the users, or both, while users and a stranger
 * whom all nodes bar come and go. Or the network drops these attempts, so that the node
 * does not see them. VRRP is reduced to its outcome here; holder.c has its faults.
 */
#include "base/macros.h"
#include "search.h"
#include "failover/impairment.h"

#define NOBODY         NODES
#define ELECTION_TICKS 3
/* A peer's first probe arrives this long after a takeover at most. */
#define FIRST_PROBE   6
#define UNVISITED_MAX (FIRST_PROBE + 1)

static const struct impairment_times times = {
    .grace_period = 4, .max_doublings = 1, .reset_after = 12};

static const struct scenario {
	const char *name;
	uint8_t absent; /* it has a bit for each node */
	bool preempts;
	bool is_at_vip_only; /* the peers are barred only at the virtual IP */
	bool is_in_network;  /* the network bars, and not the node's firewall */
	bool has_crash;
	uint8_t drained;
	uint8_t first; /* the first holder; a lower number has the higher priority */
} scenarios[] = {
    {.name = "three nodes"},
    {.name = "the holder has the lowest priority", .first = 2},
    {.name = "two nodes", .absent = 4},
    {.name = "preempt = yes", .preempts = true},
    {.name = "only a holder can be suspected", .is_at_vip_only = true},
    {.name = "any node may crash", .has_crash = true},
    {.name = "the network bars", .is_at_vip_only = true, .is_in_network = true},
    {.name = "the network bars, with two nodes",
	.is_at_vip_only = true,
	.is_in_network = true,
	.absent = 4},
    {.name = "the network bars, and a node is drained",
	.is_at_vip_only = true,
	.is_in_network = true,
	.first = 1,
	.drained = 1},
    {.name = "the network bars, with preempt",
	.is_at_vip_only = true,
	.is_in_network = true,
	.preempts = true},
};
static const struct scenario *scenario;

struct state {
	struct impairment nodes[NODES];
	uint8_t flags[NODES];
	uint8_t bars_peers, bars_users, down; /* these have a bit for each node */
	uint8_t holder, no_holder_seconds;
	uint8_t no_syn_seconds; /* ticks since the takeover, or 0 after an attempt */
	bool has_begun, has_user, has_stranger, has_admitted;
	/* The rest is only for the verdict. */
	bool has_failed;   /* a client has failed to connect, seen or unseen */
	bool is_confirmed; /* the successor has admitted a user before any return began
			    */
	bool had_user;
	uint8_t moves;
};

enum step {
	TICK,
	USER,
	STRANGER,
	BAR_PEERS,
	BAR_USERS = BAR_PEERS + NODES,
	CRASH = BAR_USERS + NODES,
	STEPS = CRASH + NODES
};

enum {
	ALL_WELL,
	NEEDLESS_MOVE,
	THIRD_MOVE,
	NEEDLESS_RETURN,
	NO_HOLDER,
	SLOW_TAKEOVER,
	WORSE,
	NO_HANDOVER,
	MISLED,
	WITHHELD,
	SITUATIONS
};

static const struct situation situations[] = {
    [NEEDLESS_MOVE] = {"a move although nobody has failed to connect", FORBIDDEN},
    [THIRD_MOVE] = {"the same defect moves the address again", FORBIDDEN},
    [NEEDLESS_RETURN] = {"a successor that has admitted a user loses the address",
	FORBIDDEN},
    [NO_HOLDER] = {"a handover leaves no holder", FORBIDDEN},
    [SLOW_TAKEOVER] = {"no holder after a crash", 3000},
    [WORSE] = {"users are barred whom the first holder would serve", 5000},
    [NO_HANDOVER] = {"users are barred by the only faulty node", 4000},
    [MISLED] = {"the same after a stranger has caused a return", WITH_ITS_CAUSE},
    [WITHHELD] = {"the network withholds the address from its holder alone", 7000},
};

static bool
has(unsigned nodes, int node)
{
	return nodes >> node & 1;
}

static void
follow_visits(struct state *state, struct impairment_facts *facts)
{
	bool sees_peers =
	    !scenario->is_in_network || !has(state->bars_peers, state->holder);
	bool sees_users =
	    !scenario->is_in_network || !has(state->bars_users, state->holder);

	if ((sees_peers && state->no_syn_seconds == FIRST_PROBE) ||
	    (sees_users && (state->has_user || state->has_stranger)))
		state->no_syn_seconds = 0;
	state->had_user |= scenario->is_in_network && state->has_user;
	facts->no_syn_seconds = state->no_syn_seconds;
	facts->users_fail &= sees_users;
	state->has_failed |= state->no_syn_seconds == UNVISITED_MAX;
	if (state->no_syn_seconds && state->no_syn_seconds < UNVISITED_MAX)
		state->no_syn_seconds++;
}

static void
compare(struct state *state, int node)
{
	bool is_active = state->holder == node;
	bool is_unconfirmed =
	    has(state->bars_peers, node) && (is_active || !scenario->is_at_vip_only);
	uint8_t peers[NODES];
	struct impairment_facts facts = {
	    .defect = is_unconfirmed ? DEFECT_UNREACHABLE : DEFECT_NONE,
	    .is_unconfirmed = is_unconfirmed,
	    .may_yield = true,
	    .is_active = is_active,
	    .is_held = !is_active && state->holder != NOBODY,
	    .would_preempt = scenario->preempts && node < state->holder,
	    .peers = peers,
	    .peer_count = NODES};

	if (is_active) {
		bool admits = state->has_user && !has(state->bars_users, node);

		state->has_admitted |= admits;
		state->is_confirmed |=
		    admits && state->moves == 1 &&
		    !state->nodes[scenario->first].failback_is_requested &&
		    !has(state->bars_peers, node);
		facts.has_no_user_yet = !state->has_admitted;
		facts.users_fail = !admits && (state->has_user || state->has_stranger);
		follow_visits(state, &facts);
		state->has_failed |= facts.users_fail;
	}
	for (int peer = 0; peer < NODES; peer++)
		peers[peer] = peer == node ? 0 : state->flags[peer];
	impairment_tick(&state->nodes[node], &facts, &times);
	state->flags[node] = impairment_flags(
	    &state->nodes[node], is_active, !has(scenario->drained, node));
}

static void
elect(struct state *state)
{
	uint8_t next = 0;

	while (next < NODES && (has(state->down | scenario->drained, next) ||
				   state->nodes[next].withdraws))
		next++;
	if (next == state->holder)
		return;
	state->holder = next;
	state->no_holder_seconds = 0;
	state->no_syn_seconds = 1;
	state->has_admitted = false;
	if (state->moves < 3)
		state->moves++;
}

static void
tick(struct state *state)
{
	for (int node = 0; node < NODES; node++) {
		if (has(state->down, node))
			continue;
		compare(state, node);
		if (state->holder == node && state->nodes[node].withdraws)
			elect(state);
	}
	/* A crashed node's last heartbeat outlives it. */
	for (int node = 0; node < NODES; node++)
		if (has(state->down, node))
			state->flags[node] = 0;
	if (state->holder == NOBODY && state->no_holder_seconds < ELECTION_TICKS)
		state->no_holder_seconds++;
	if (scenario->preempts || state->no_holder_seconds == ELECTION_TICKS)
		elect(state);
}

static const char *
begin(void *first, int number)
{
	struct state *state = memset(first, 0, sizeof(*state));

	if (number == COUNT_OF(scenarios))
		return NULL;
	scenario = &scenarios[number];
	state->holder = scenario->first;
	state->down = scenario->absent;
	for (int i = 0; i <= times.grace_period; i++)
		tick(state);
	state->no_syn_seconds = 1;
	return scenario->name;
}

/* The firewalls are chosen before any time passes. */
static bool
is_possible(const void *now, int step)
{
	const struct state *state = now;

	if (step >= CRASH)
		return scenario->has_crash && !state->down;
	if (step == STRANGER)
		return !scenario->is_in_network;
	return step < BAR_PEERS || !state->has_begun;
}

static void
take_step(void *now, int step)
{
	struct state *state = now;

	if (step >= CRASH) {
		state->down |= (uint8_t)(1U << (step - CRASH));
		if (state->holder == step - CRASH)
			state->holder = NOBODY;
	} else if (step >= BAR_USERS) {
		state->bars_users |= (uint8_t)(1U << (step - BAR_USERS));
	} else if (step >= BAR_PEERS) {
		state->bars_peers |= (uint8_t)(1U << (step - BAR_PEERS));
	} else if (step == STRANGER) {
		state->has_stranger = !state->has_stranger;
	} else if (step == USER) {
		state->has_user = !state->has_user;
	} else {
		state->has_begun = true;
		tick(state);
	}
}

/* With preempt, a node that got no failback takes the address again and again.
 */
static int
judge_network(const struct state *state)
{
	uint8_t all = (1U << NODES) - 1, first = (uint8_t)(1U << scenario->first);

	if (state->bars_peers == all && state->moves > 2 &&
	    !(scenario->preempts && state->had_user))
		return THIRD_MOVE;
	if (state->bars_peers == first && state->bars_users == first &&
	    state->holder == scenario->first && !(scenario->preempts && state->moves))
		return WITHHELD;
	return ALL_WELL;
}

static int
judge(const void *now)
{
	const struct state *state = now;

	if (state->down != scenario->absent)
		return state->holder == NOBODY ? SLOW_TAKEOVER : ALL_WELL;
	if (state->holder == NOBODY)
		return NO_HOLDER;
	if (state->moves && !state->has_failed)
		return NEEDLESS_MOVE;
	if (state->moves > 1 && state->is_confirmed &&
	    !(scenario->preempts && scenario->is_at_vip_only))
		return NEEDLESS_RETURN;
	if (scenario->is_in_network)
		return judge_network(state);
	/* Further moves are then the successor's own, for its own defect. */
	if (scenario->is_at_vip_only && state->bars_peers != 1U << scenario->first)
		return ALL_WELL;
	if (state->moves > 2)
		return THIRD_MOVE;
	if (!state->has_user || !has(state->bars_users, state->holder))
		return ALL_WELL;
	if (!has(state->bars_users, scenario->first))
		return WORSE;
	if (state->bars_peers == 1U << scenario->first &&
	    state->bars_users == state->bars_peers)
		return state->moves ? MISLED : NO_HANDOVER;
	return ALL_WELL;
}

static void
name_step(const void *now, int step, struct text *name)
{
	static const char *const events[] = {"bars its peers", "bars users", "crashes"};
	const struct state *state = now;

	if (step == USER)
		text_addf(name, "# a user %s", state->has_user ? "leaves" : "comes");
	else if (step == STRANGER)
		text_addf(
		    name, "# a stranger %s", state->has_stranger ? "leaves" : "comes");
	else
		text_addf(name, "# cc%d %s", (step - BAR_PEERS) % NODES + 1,
		    events[(step - BAR_PEERS) / NODES]);
}

static void
name_state(const void *now, struct text *name)
{
	const struct state *state = now;

	for (int node = 0; node < NODES; node++)
		text_addf(name, " cc%d%s%s%s", node + 1,
		    state->holder == node ? ":active" : "",
		    state->nodes[node].withdraws ? ":withdrawn" : "",
		    state->nodes[node].failback_defects ? ":accepts-failback" : "");
}

int
main(int argc, char **argv)
{
	static const struct model model = {.size = sizeof(struct state),
	    .tick = 1000,
	    .steps = STEPS,
	    .situations = situations,
	    .situation_count = SITUATIONS,
	    .begin = begin,
	    .is_possible = is_possible,
	    .step = take_step,
	    .judge = judge,
	    .name_step = name_step,
	    .name_state = name_state};

	return search_main(&model, argc, argv);
}
