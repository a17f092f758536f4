#include "hooks/start_guard.h"

#include <poll.h>
#include <stdlib.h>
#include <sysexits.h>

#include "apply/recovery.h"
#include "base/network.h"
#include "deploy/systemd.h"

/* This is below the start timeout of HAProxy's units, which is at least 45 s. */
#define HAPROXY_WAIT_SECONDS 30
#define ADDRESS_POLL_MS      100
/* The units start again after 100 ms, which is too often for this message. */
#define REFUSAL_MS 1000

/*
 * After a loss of power in the middle of an apply the node starts with the old files,
 * not with a mix. A running apply holds the lock, and has caused this restart itself.
 */
int
hook_recover(const struct machine *machine)
{
	AUTO_CLOSE int lock = machine_lock(machine, 0);
	enum recovery recovery;

	if (lock < 0)
		return errno == EWOULDBLOCK ? 0 : EX_CANTCREAT;
	recovery = recovery_run_at_start(machine);
	if (recovery > RECOVERY_NONE)
		log_info("rolled back an interrupted run");
	return recovery == RECOVERY_FAILED ? EX_UNAVAILABLE : 0;
}

/*
 * Returns the node whose address this host has if it was started from a cloned disk, or
 * NULL if it is not a clone.
 */
static const struct node *
find_clone(const struct applied *applied)
{
	if (!applied->self || network_has(&applied->self->address))
		return NULL;
	FOR_EACH_NODE (node, &applied->cluster)
		if (network_has(&node->address))
			return node;
	return NULL;
}

static bool
has_foreign_files(const struct machine *machine)
{
	AUTO_FREE char *other = applied_find_other_node(machine->root);
	AUTO_FREE struct applied *applied = applied_read(machine->root);

	return other || find_clone(applied);
}

bool
start_guard_has_own_files(const struct machine *machine)
{
	AUTO_FREE char *other = applied_find_other_node(machine->root);
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	const struct node *clone = find_clone(applied);

	if (clone)
		log_warnx(
		    "the files were made for node %s, but this host has the address "
		    "of node %s: run \"cmonha-ui apply\"",
		    applied->self->name, clone->name);
	else if (other)
		log_warnx("the files in " CONFIG_DIRECTORY
			  " were made for node %s; " UNIT_REFRESH
			  " generates them again for this node",
		    other);
	else
		return true;
	if (!machine->services)
		return false;
	if (!clone)
		systemd_queue_unit(UNIT_REFRESH);
	poll(NULL, 0, REFUSAL_MS);
	/*
	 * Check again: if an apply has started the unit meanwhile, its start has joined
	 * this one.
	 */
	return clone && !has_foreign_files(machine);
}

bool
start_guard_await_address(const struct machine *machine, int seconds,
    bool (*is_ready)(const struct applied *))
{
	clock_ms_t deadline = clock_now() + (clock_ms_t)seconds * 1000;

	for (bool is_first = true; clock_left(deadline) > 0; is_first = false) {
		AUTO_FREE struct applied *applied = applied_read(machine->root);

		if (!applied->self || is_ready(applied))
			return true;
		if (is_first)
			log_info(
			    "waiting until this node can use its address %s, for up to %d s",
			    ADDRESS_TEXT(&applied->self->address), seconds);
		poll(NULL, 0, ADDRESS_POLL_MS);
	}
	return false;
}

/* A clone would wait in vain, and start_guard_has_own_files() refuses it. */
static bool
is_connected_or_clone(const struct applied *applied)
{
	return network_can_use(&applied->self->address) || find_clone(applied);
}

void
start_guard_await_network(const struct machine *machine)
{
	if (machine->services && !getenv("MAINPID"))
		start_guard_await_address(
		    machine, HAPROXY_WAIT_SECONDS, is_connected_or_clone);
}
