/*
 * Without preempt, a node that was away does not take the virtual IP from one that
 * stayed. Any node of world.h may leave for any number of seconds, and any number of
 * times. The scenarios are all combinations of the tables below.
 */
#include <stdio.h>
#include <string.h>

#include "world.h"

/*
 * Ties go to the higher address, so both directions occur. check_stickiness.c has every
 * pair of priorities.
 */
static const uint8_t priorities[][NODES] = {{180, 140, 100}, {1, 2, 3}, {254, 253, 252},
    {252, 253, 254}, {250, 1, 254}, {180, 140, 0}, {254, 253, 0}, {1, 254, 0}};

static const struct absence {
	enum fault fault;
	const char *commands[2];
} absences[] = {
    {FROZEN, {"freeze @", "thaw @"}},
    {SILENT, {"cut @ silent", "heal @"}},
    {KEEPALIVED_HANGS,
	{"kill @ cmonha-ui-keepalived STOP", "kill @ cmonha-ui-keepalived CONT"}},
    {POWER_OFF, {"power-off @", "boot @"}},
};

enum { WELL, TAKEN, SPLIT_PAIR, CONTESTED, RAISED, SITUATIONS };

/* cmonha-ui-failover(7) lists the exceptions under GUARANTEES. */
static const struct situation situations[SITUATIONS] = {
    [TAKEN] = {"a node that stayed loses the address", FORBIDDEN},
    [SPLIT_PAIR] = {"one of the last two nodes takes it after a split", WITH_ITS_CAUSE},
    [CONTESTED] = {"two holders after the return", 1000},
    [RAISED] = {"a raised priority after the return", 5000},
};

struct run {
	struct world world;
	int absent;       /* the node that has left last */
	enum fault cause; /* and why */
	bool has_ticked;  /* the last step has let a second pass */
	bool is_calm;     /* and changed nothing */
	int loss;         /* the situation if the last step has displaced a holder */
};

static int
configured(const struct world *world, int node)
{
	return world->hosts[node].file.priorities[node];
}

static int
count_powered(const struct world *world)
{
	int count = 0;

	FOR_EACH (host, world->hosts, NODES)
		count += !has(host, POWER_OFF);
	return count;
}

static int
explain_loss(const struct run *run, int loser)
{
	const struct world *world = &run->world;
	bool is_higher = configured(world, run->absent) > configured(world, loser);

	if (run->cause == SILENT && count_powered(world) == 2 && is_higher)
		return SPLIT_PAIR;
	return TAKEN;
}

static int
judge(const void *state)
{
	const struct run *run = state;
	int holders = 0;
	bool is_raised = false;

	if (run->loss)
		return run->loss;
	for (int node = 0; node < NODES; node++) {
		const struct host *host = &run->world.hosts[node];

		if (configured(&run->world, node) && host->faults)
			return WELL;
		holders += host->vips != 0;
		is_raised |= host->priority_offset > 0;
	}
	if (holders > 1)
		return CONTESTED;
	return is_raised ? RAISED : WELL;
}

/*
 * One node is away at a time, and it may freeze again a second after its return.
 * Another node may be switched off all the while.
 */
static bool
is_possible(const void *state, int step)
{
	const struct run *run = state;
	const struct world *world = &run->world;
	int node = (step - 1) % NODES;
	enum fault fault = absences[(step - 1) / NODES].fault;
	bool has_dead = false;

	if (!configured(world, node))
		return false;
	if (has(&world->hosts[node], fault) && node == run->absent)
		return true;
	for (int other = 0; other < NODES; other++) {
		const struct host *host = &world->hosts[other];

		if (host->faults & ~(1U << POWER_OFF))
			return false;
		has_dead |= configured(world, other) && host->faults;
	}
	if (has(&world->hosts[node], POWER_OFF))
		return run->is_calm && fault == POWER_OFF;
	if (has_dead && (fault == POWER_OFF || count_powered(world) == 1))
		return false;
	return run->is_calm || (node == run->absent && fault == run->cause &&
				   fault == FROZEN && run->has_ticked);
}

static void
step(void *state, int number)
{
	struct run *run = state;
	struct world *world = &run->world, earlier;

	memcpy(&earlier, world, sizeof(earlier));
	if (number == 0) {
		world_tick(world, false);
	} else {
		run->absent = (number - 1) % NODES;
		run->cause = absences[(number - 1) / NODES].fault;
		if (has(&world->hosts[run->absent], run->cause))
			world_repair(world, run->absent, run->cause);
		else
			world_break(world, run->absent, run->cause);
	}
	run->has_ticked = number == 0;
	run->is_calm = memcmp((char *)&earlier, (char *)world, sizeof(earlier)) == 0;
	run->loss = WELL;
	for (int node = 0; node < NODES; node++)
		if (world->hosts[run->absent].vips && earlier.hosts[node].vips &&
		    !world->hosts[node].vips)
			run->loss = explain_loss(run, node);
}

static const char *
begin(void *state, int scenario)
{
	static char name[80];
	struct run *run = memset(state, 0, sizeof(*run));
	struct file file = {.router_id = 51, .vips = 1};
	int row = scenario / 2;

	if (row == COUNT_OF(priorities))
		return NULL;
	memcpy(file.priorities, priorities[row], NODES);
	run->world.clocks_jump = scenario % 2;
	for (int node = 0; node < NODES; node++)
		run->world.hosts[node].faults = 1U << POWER_OFF;
	for (int node = 0; node < NODES; node++)
		world_apply(&run->world, node, &file);
	for (int second = 0; second < 10; second++)
		world_tick(&run->world, false);
	snprintf(name, sizeof(name), "priorities %d %d %d, frozen clocks %s",
	    file.priorities[0], file.priorities[1], file.priorities[2],
	    run->world.clocks_jump ? "jump" : "stop");
	return name;
}

static void
name_step(const void *state, int step, struct text *name)
{
	const struct host *hosts = ((const struct run *)state)->world.hosts;
	const struct absence *absence = &absences[(step - 1) / NODES];
	int node = (step - 1) % NODES;

	search_name_command(
	    name, absence->commands[has(&hosts[node], absence->fault)], node);
}

static void
name_state(const void *state, struct text *name)
{
	const struct world *world = &((const struct run *)state)->world;

	for (int node = 0; node < NODES; node++)
		text_addf(name, " %d%s",
		    configured(world, node) + world->hosts[node].priority_offset,
		    world->hosts[node].vips ? "+VIP" : "");
}

int
main(int argc, char **argv)
{
	static const struct model model = {sizeof(struct run), 1000,
	    1 + COUNT_OF(absences) * NODES, situations, SITUATIONS, begin, is_possible,
	    step, judge, name_step, name_state};

	return search_main(&model, argc, argv);
}
