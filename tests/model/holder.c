/*
 * Who has the virtual IP: what may happen to the nodes of world.h, and what must hold.
 * A scenario allows so many faults until the cluster has recovered and is calm, and
 * then as many again. Each may begin and end in any second, and so may each node's
 * apply.
 */
#include <stdio.h>
#include <string.h>

#include "world.h"

#define ALL                                                                            \
	{                                                                              \
		180, 140, 100                                                          \
	}

static const struct scenario {
	const char *name;
	int faults;
	struct file before, after;
	bool has_stranger;
	/* How often a node may also become impaired, or believe that it is. */
	int defects;
} scenarios[] = {
    {"equal files", 2, {ALL, 51, 1, false}, {ALL, 51, 1, false}, false, 0},
    {"three defects", 0, {ALL, 51, 1, false}, {ALL, 51, 1, false}, false, 3},
    {"preempt = yes", 2, {ALL, 51, 1, true}, {ALL, 51, 1, true}, false, 0},
    {"a foreign machine has the address", 1, {ALL, 51, 1, false}, {ALL, 51, 1, false},
	true, 0},
    {"cc3 is added", 1, {{180, 140, 0}, 51, 1, false}, {ALL, 51, 1, false}, false, 0},
    {"cc1 is removed", 1, {ALL, 51, 1, false}, {{0, 180, 140}, 51, 1, false}, false, 0},
    {"cc3 replaces cc1", 1, {{180, 140, 0}, 51, 1, false},
	{{0, 140, 180}, 51, 1, false}, false, 0},
    {"another router ID", 1, {ALL, 51, 1, false}, {ALL, 52, 1, false}, false, 0},
    {"a second virtual IP", 1, {ALL, 51, 1, false}, {ALL, 51, 3, false}, false, 0},
    {"one virtual IP less", 1, {ALL, 51, 3, false}, {ALL, 51, 1, false}, false, 0},
    {"another virtual IP", 1, {ALL, 51, 1, false}, {ALL, 51, 2, false}, false, 0},
    {"other priorities, and preempt", 1, {ALL, 51, 1, false},
	{{100, 140, 180}, 51, 1, true}, false, 0},
    {"a defect and a fault", 1, {ALL, 51, 1, false}, {ALL, 51, 1, false}, false, 1},
    {"a defect and a fault, with preempt", 1, {ALL, 51, 1, true}, {ALL, 51, 1, true},
	false, 1},
    {"three defects, with preempt", 0, {ALL, 51, 1, true}, {ALL, 51, 1, true}, false,
	3},
    {"two nodes, two defects and a fault", 1, {{180, 140, 0}, 51, 1, false},
	{{180, 140, 0}, 51, 1, false}, false, 2},
};

/*
 * The commands that begin and end each fault: see search_name_command(). With NULL the
 * fault ends by itself.
 */
static const char *const commands[FAULTS][2] = {
    [POWER_OFF] = {"power-off @", "boot @"},
    [FROZEN] = {"freeze @", "thaw @"},
    [LINK_DOWN] = {"cut @", "heal @"},
    [FORWARDS_LATE] = {"cut @ late; (sleep 4; lab heal @) &", NULL},
    [SILENT] = {"cut @ silent", "heal @"},
    [LOSES_IN] = {"cut @ in", "heal @"},
    [LOSES_OUT] = {"cut @ out", "heal @"},
    [CUT_FROM_NEXT] = {"partition '@|+'", "heal @"},
    [VRRP_BLOCKED] = {"cut @ vrrp", "heal @"},
    [DELAYS] = {"link @ delay 1000", "link @ clear"},
    [NO_ADDRESS] = {"exec @ ip -4 address flush eth1",
	"exec @ ip address add 10.0.0.10#/24 dev eth1"},
    [INTERFACE_GONE] = {"exec @ ip link delete eth1", "replug @"},
    [IMPAIRED] = {"exec @ systemctl stop cmonha-ui-address",
	"exec @ systemctl start cmonha-ui-address"},
    [PROBE_WRONG] = {"exec @ ip route add blackhole 127.92.1.1 table local",
	"exec @ ip route delete 127.92.1.1 table local"},
    [HAPROXY_STOPPED] = {"exec @ systemctl stop cmonha-ui-haproxy",
	"exec @ systemctl start cmonha-ui-haproxy"},
    [HAPROXY_HANGS] = {"kill @ cmonha-ui-haproxy STOP",
	"kill @ cmonha-ui-haproxy CONT"},
    [KEEPALIVED_STOPPED] = {"exec @ systemctl stop cmonha-ui-keepalived",
	"exec @ systemctl start cmonha-ui-keepalived"},
    [KEEPALIVED_KILLED] = {"kill @ cmonha-ui-keepalived", NULL},
    [KEEPALIVED_HANGS] = {"kill @ cmonha-ui-keepalived STOP",
	"kill @ cmonha-ui-keepalived CONT"},
    [WATCHER_STOPPED] = {"exec @ systemctl stop cmonha-ui-watch",
	"exec @ systemctl start cmonha-ui-watch"},
};

/* Steps. The last two are one for each node, and one for each fault of each node. */
enum { TICK, CLOSE_ELECTION, APPLY, TOGGLE = APPLY + NODES };

enum {
	WELL,
	CUT,
	UNWATCHED,
	HEALED,
	WOKEN,
	RESIGNED,
	LATE,
	KILLED,
	HUNG,
	UNHEARD,
	UNEXPLAINED,
	NOT_HANDED_OVER,
	UNSERVED,
	UNREADY,
	WRONGLY_FIT,
	NO_HANDOVER,
	USELESS_MOVE,
	VACANT,
	SITUATIONS
};

/* cmonha-ui-failover(7) lists these bounds under GUARANTEES. */
static const struct situation situations[SITUATIONS] = {
    [CUT] = {"two holders, cut off from each other", WITH_ITS_CAUSE},
    [UNWATCHED] = {"a stopped watcher, and another fault or other files",
	WITH_ITS_CAUSE},
    [HEALED] = {"two holders, after a repair", 1000},
    [WOKEN] = {"two holders, after a frozen node went on", 1000},
    [RESIGNED] = {"two holders, after a third one resigned", 1000},
    [LATE] = {"two holders, by a late advertisement", 2000},
    [KILLED] = {"two holders, keepalived of one was killed", 1000},
    [HUNG] = {"two holders, keepalived of one hangs", 11000},
    [UNHEARD] = {"two holders that do not hear each other, after one of these", 6000},
    [UNEXPLAINED] = {"two holders for another reason", FORBIDDEN},
    [NOT_HANDED_OVER] = {"no next holder at once, though only keepalived was killed",
	FORBIDDEN},
    [UNSERVED] = {"no holder that serves, though a node is healthy", 9000},
    [UNREADY] = {"a healthy node could not take over", 2000},
    [WRONGLY_FIT] = {"a node without HAProxy is declared fit", FORBIDDEN},
    [NO_HANDOVER] = {"an impaired holder, though a node is healthy",
	(DEFECT_GRACE_PERIOD + 4) * 1000},
    [USELESS_MOVE] = {"a move between equally impaired nodes", FORBIDDEN},
    [VACANT] = {"no holder, though nothing but probes have failed", FORBIDDEN},
};

struct run {
	struct world world;
	const struct scenario *scenario;
	int faults;               /* since the cluster was last recovered and calm */
	int defects;              /* likewise */
	bool has_moved_uselessly; /* by the last step */
	int two_holders;          /* the reason for two holders, or WELL */
};

static bool
is_member(const struct world *world, int node)
{
	return world->hosts[node].file.priorities[node];
}

static bool
is_master(const struct world *world, int node)
{
	return world->hosts[node].keepalived.state == MASTER;
}

static bool
either_has(const struct world *world, int a, int b, enum fault fault)
{
	return has(&world->hosts[a], fault) || has(&world->hosts[b], fault);
}

/*
 * Returns whether `node` preempts `other`, which it must hear but need not be heard by.
 */
static bool
preempts(const struct world *world, int node, int other)
{
	return world->hosts[node].file.preempts && world_hears(world, other, node);
}

/*
 * Returns why these two nodes have the same address. `event` is what the last step
 * would explain, or WELL. Other files, blocked VRRP and a switch that forwards late are
 * no reasons.
 */
static int
explain_pair(const struct run *run, int a, int b, int event)
{
	const struct world *world = &run->world;
	bool hear = world_hears(world, a, b) && world_hears(world, b, a);
	bool hangs = either_has(world, a, b, KEEPALIVED_HANGS);
	int before = run->two_holders;

	if (either_has(world, a, b, KEEPALIVED_KILLED))
		return KILLED;
	if (either_has(world, a, b, WATCHER_STOPPED) && (!hear || hangs))
		return UNWATCHED;
	if (either_has(world, a, b, FORWARDS_LATE) && run->faults + run->defects == 1)
		return UNEXPLAINED;
	if (!world_passes(world, a, b) || !world_passes(world, b, a))
		return CUT;
	if (hangs)
		return HUNG;
	if (either_has(world, a, b, DELAYS))
		return hear ? LATE : UNHEARD;
	if (!hear && (preempts(world, a, b) || preempts(world, b, a)))
		return UNHEARD;
	if (!before && !event)
		return UNEXPLAINED;
	if (!hear)
		return UNHEARD;
	if (event)
		return event;
	return before == WOKEN || before == RESIGNED || before == LATE ? before
								       : HEALED;
}

/*
 * Among three holders, the pair whose reason comes last in the list counts. A frozen
 * node is not a holder.
 */
static int
explain(const struct run *run, const struct world *earlier, int event)
{
	const struct host *hosts = run->world.hosts;
	int worst = WELL;

	for (int a = 0; a < NODES; a++) {
		int b = (a + 1) % NODES, third = (a + 2) % NODES, why = event;

		if (!runs(&hosts[a]) || !runs(&hosts[b]) ||
		    !(hosts[a].vips & hosts[b].vips))
			continue;
		if (is_master(earlier, third) && !is_master(&run->world, third) &&
		    is_master(earlier, a) != is_master(earlier, b))
			why = RESIGNED;
		why = explain_pair(run, a, b, why);
		worst = why > worst ? why : worst;
	}
	return worst;
}

static bool
is_served(const struct world *world, unsigned vips)
{
	for (const struct host *host = world->hosts; host < world->hosts + NODES;
	     host++)
		if (host->vips & vips && runs(host) && !has(host, LINK_DOWN) &&
		    !has(host, HAPROXY_STOPPED) && !has(host, HAPROXY_HANGS))
			return true;
	return false;
}

/* Returns whether the node would elect, or waits for a holder that exists. */
static bool
is_ready(const struct host *host)
{
	return host->watcher.holders.gives_way || host->watcher.impairment.withdraws ||
	       (host->keepalived.state != FAULT && !host->keepalived.is_deaf);
}

/* With one fault and no change of the file, nothing may delay the next holder. */
static bool
lingers_needlessly(const struct run *run)
{
	const struct scenario *scenario = run->scenario;

	if (run->faults + run->defects > 1 ||
	    memcmp(&scenario->before, &scenario->after, sizeof(struct file)) != 0)
		return false;
	for (int node = 0; node < NODES; node++)
		if (run->world.hosts[node].lingering)
			return true;
	return false;
}

static bool
misses_handover(const struct world *world)
{
	for (int holder = 0; holder < NODES; holder++)
		for (int other = 0; other < NODES; other++)
			if (world->hosts[holder].vips &&
			    world->hosts[holder].faults == 1U << IMPAIRED &&
			    !world->hosts[other].faults &&
			    world_passes(world, other, holder))
				return true;
	return false;
}

/*
 * Returns whether a holder has yielded to a node of whose defect it could have heard,
 * or an impaired node has taken the address back.
 */
static bool
has_moved_uselessly(const struct run *run, const struct world *earlier)
{
	bool has_yielded = false, is_defective = false, is_impaired = false;

	for (int node = 0; node < NODES; node++) {
		const struct impairment *now =
		    &run->world.hosts[node].watcher.impairment;

		has_yielded |= is_master(earlier, node) && now->withdraws;
		if (is_master(&run->world, node) && !is_master(earlier, node)) {
			is_defective |= now->bad_seconds > 1;
			is_impaired |= now->is_impaired;
		}
	}
	return !run->faults && (is_impaired || (has_yielded && is_defective));
}

static int
judge(const void *state)
{
	const struct run *run = state;
	const struct host *hosts = run->world.hosts;
	int found = run->two_holders;

	for (const struct host *host = hosts; host < hosts + NODES; host++) {
		if (runs(host) && has(host, HAPROXY_STOPPED) && host->is_declared_fit)
			return WRONGLY_FIT;
		if (!found && host->vips && has(host, HAPROXY_HANGS) &&
		    has(host, WATCHER_STOPPED))
			found = UNWATCHED;
	}
	if (run->has_moved_uselessly)
		return USELESS_MOVE;
	if (run->defects && !run->faults && !is_served(&run->world, ~0U))
		return VACANT;
	if (!found && lingers_needlessly(run))
		found = NOT_HANDED_OVER;
	for (const struct host *host = hosts; !found && host < hosts + NODES; host++)
		if (!(host->faults & ~DEFECTS) &&
		    !is_served(&run->world, host->file.vips))
			found = UNSERVED;
	for (const struct host *host = hosts; !found && host < hosts + NODES; host++)
		if (!host->faults && !is_ready(host))
			found = UNREADY;
	return !found && misses_handover(&run->world) ? NO_HANDOVER : found;
}

static bool
is_whole(const struct world *world)
{
	for (int node = 0; node < NODES; node++)
		if (is_member(world, node) && world->hosts[node].faults)
			return false;
	return true;
}

static bool
is_possible(const void *state, int step)
{
	const struct run *run = state;
	const struct host *hosts = run->world.hosts;
	int node = (step - APPLY) % NODES, fault = (step - TOGGLE) / NODES;
	bool may_fail = run->faults < run->scenario->faults;

	if (step == CLOSE_ELECTION)
		return !is_served(&run->world, ~0U);
	if (step < TOGGLE)
		return (!hosts[node].faults || !is_member(&run->world, node)) &&
		       memcmp(&hosts[node].file, &run->scenario->after,
			   sizeof(struct file)) != 0;
	if (!is_member(&run->world, node))
		return false;
	if (has(&hosts[node], fault))
		return commands[fault][1] && (fault < NO_ADDRESS || runs(&hosts[node]));
	if (1U << fault & DEFECTS)
		may_fail = run->defects < run->scenario->defects &&
			   !(hosts[node].faults & DEFECTS);
	return may_fail && runs(&hosts[node]);
}

static void
step(void *state, int number)
{
	struct run *run = state;
	struct world *world = &run->world, earlier;
	int node = (number - APPLY) % NODES, fault = (number - TOGGLE) / NODES;
	int event = WELL;

	memcpy(&earlier, world, sizeof(earlier));
	if (number < APPLY) {
		world_tick(world, number == CLOSE_ELECTION);
		event = number == CLOSE_ELECTION ? LATE : WELL;
		if (is_whole(world) &&
		    memcmp((char *)&earlier, (char *)world, sizeof(earlier)) == 0)
			run->faults = run->defects = 0;
	} else if (number < TOGGLE) {
		world_apply(world, node, &run->scenario->after);
	} else if (has(&world->hosts[node], fault)) {
		world_repair(world, node, fault);
		event = fault == FROZEN ? WOKEN : WELL;
	} else {
		if (1U << fault & DEFECTS)
			run->defects++;
		else
			run->faults++;
		world_break(world, node, fault);
	}
	run->has_moved_uselessly = has_moved_uselessly(run, &earlier);
	run->two_holders = explain(run, &earlier, event);
}

/*
 * All scenarios run with fixed priorities, as an own keepalived.conf may have, and then
 * with raised ones. That repetition omits a change of the file, which would have many
 * millions of states.
 */
static const struct scenario *
find_scenario(int number)
{
	for (size_t i = 0; i < 2 * COUNT_OF(scenarios); i++) {
		const struct scenario *row = &scenarios[i % COUNT_OF(scenarios)];
		bool changes =
		    memcmp(&row->before, &row->after, sizeof(struct file)) != 0;

		if (i < COUNT_OF(scenarios) || !changes)
			number--;
		if (number < 0)
			return row;
	}
	return NULL;
}

static const char *
begin(void *state, int scenario)
{
	struct run *run = memset(state, 0, sizeof(*run));
	const int count = COUNT_OF(scenarios);
	static char name[128];

	run->scenario = find_scenario(scenario);
	if (!run->scenario)
		return NULL;
	FOR_EACH (host, run->world.hosts, NODES)
		host->has_fixed_priority = scenario < count;
	run->world.compares = run->scenario->defects > 0;
	run->world.has_stranger = run->scenario->has_stranger;
	for (int node = 0; node < NODES; node++)
		run->world.hosts[node].faults = 1U << POWER_OFF;
	for (int node = 0; node < NODES; node++)
		world_apply(&run->world, node, &run->scenario->before);
	for (int second = 0; second < 10; second++)
		world_tick(&run->world, false);
	snprintf(name, sizeof(name), "%s%s", run->scenario->name,
	    scenario < count ? "" : ", with raised priorities");
	return name;
}

static void
name_step(const void *state, int step, struct text *name)
{
	const struct run *run = state;
	int node = (step - APPLY) % NODES, fault = (step - TOGGLE) / NODES;

	if (step == CLOSE_ELECTION)
		text_addf(name, "sleep 1 # all elect at the same moment");
	else if (step >= TOGGLE)
		search_name_command(
		    name, commands[fault][has(&run->world.hosts[node], fault)], node);
	else if (run->scenario->after.priorities[node])
		search_name_command(name, "exec @ cmonha-ui apply", node);
	else
		search_name_command(name, "exec @ cmonha-ui remove", node);
}

static void
name_state(const void *state, struct text *name)
{
	static const char *const names[] = {"stopped", "backup", "master", "fault"};
	const struct host *hosts = ((const struct run *)state)->world.hosts;

	for (int node = 0; node < NODES; node++)
		text_addf(name, " %s%s", names[hosts[node].keepalived.state],
		    hosts[node].vips ? "+VIP" : "");
}

int
main(int argc, char **argv)
{
	static const struct model model = {sizeof(struct run), 1000,
	    TOGGLE + FAULTS * NODES, situations, SITUATIONS, begin, is_possible, step,
	    judge, name_step, name_state};

	return search_main(&model, argc, argv);
}
