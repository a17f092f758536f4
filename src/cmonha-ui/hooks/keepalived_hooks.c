#include "hooks/keepalived_hooks.h"

#include <poll.h>
#include <stdlib.h>
#include <sysexits.h>

#include "base/file.h"
#include "base/network.h"
#include "base/process.h"
#include "deploy/systemd.h"
#include "hooks/last_answers.h"
#include "hooks/start_guard.h"
#include "plan/loaded_files.h"
#include "vrrp/handover.h"
#include "vrrp/vrrp_directory.h"

/* This is below the unit's start timeout, which is at least 90 s. */
#define KEEPALIVED_WAIT_SECONDS 60
#define POLL_MS                 50
#define RESIGN_MS               3000
/* A systemd that is slow to list its jobs delays a stop by no more than this. */
#define JOBS_MS 1000
/*
 * An election may take this long with nodes that have another cluster file and so wait
 * their turn; see failover/holders.h.
 */
#define ELECTION_SECONDS 8
/* If no node takes over, the virtual IPs must outlast the wait for the last answers. */
#define ANSWER_SECONDS 1

/* cmonha-ui-keepalived.service reads this file, and explains it. */
#define ENVIRONMENT_FILE VRRP_DIRECTORY "/environment"
#define HELP_MS          5000

/* The link may just have come up: failover/fitness.h says why that matters. */
static void
wait_for_peers(const struct cluster *cluster, const struct node *self)
{
	clock_ms_t deadline = clock_now() + NETWORK_FORWARDS_MS;
	struct address peers[NODES_MAX];
	size_t count = 0;

	FOR_EACH_NODE (node, cluster)
		if (node != self)
			peers[count++] = node->address;
	while (clock_left(deadline) > 0) {
		if (!count || network_reaches_any(
				  &self->address, peers, count, cluster->check_port))
			return;
		poll(NULL, 0, POLL_MS);
	}
	log_info("no other node can be reached: starting without them");
}

/*
 * A keepalived that starts before the node's address is there goes to the state FAULT
 * and stays in it when the address comes; one that starts before its interface is there
 * exits. Returns 0, even if the node is unknown, or -1 after logging an error.
 */
static int
wait_for_own_network(const struct machine *machine)
{
	AUTO_FREE struct local_addresses *addresses = allocate(sizeof(*addresses));
	bool has_address = start_guard_await_address(
	    machine, KEEPALIVED_WAIT_SECONDS, applied_has_address);
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	const struct node *self = applied->self;

	if (!self)
		return 0;
	if (!has_address)
		return log_warnx("this node still does not have its address %s",
		    ADDRESS_TEXT(&self->address));
	network_local_addresses(addresses);
	if (vrrp_set_interface(machine->root,
		if_nametoindex(cluster_interface(&applied->cluster, self, addresses))) <
	    0)
		return -1;
	wait_for_peers(&applied->cluster, self);
	return 0;
}

/* HAProxy counts as not serving until its own unit reports otherwise. */
static int
prepare_vrrp_directory(const struct machine *machine)
{
	const char *root = machine->root;

	return vrrp_make_fitness(root) < 0 || vrrp_make_fifo(root) < 0 ? EX_OSERR : 0;
}

/*
 * The program is asked at every start, because it may have been replaced by another
 * build. A failure here does not prevent the start: most versions of keepalived run
 * without the option, and systemd repeats this hook for one that exits.
 */
static void
write_bfd_option(const char *root)
{
	AUTO(process_result) help = process_capture(
	    ARGV(BELOW(root, "/usr/sbin/keepalived"), "--help"), HELP_MS);
	AUTO(text) environment = {0};

	if (process_is_cut_short(&help))
		return;
	if (strstr(text_string(&help.output), "--bfd_pid"))
		text_addf(
		    &environment, "BFD_OPTION=--bfd_pid=" VRRP_DIRECTORY "/bfd.pid\n");
	file_replace(BELOW(root, ENVIRONMENT_FILE), &environment, 0644);
}

int
hook_keepalived_starting(const struct machine *machine)
{
	int status = start_guard_has_own_files(machine)
			 ? prepare_vrrp_directory(machine)
			 : EX_TEMPFAIL;

	if (status == 0 && wait_for_own_network(machine) < 0)
		status = EX_TEMPFAIL;
	if (status == 0) {
		write_bfd_option(machine->root);
		vrrp_keep_instance(machine->root);
	}
	loaded_files_record(machine->root, SERVICE_KEEPALIVED);
	return status;
}

/*
 * An active keepalived stays so through a reload, and would take new virtual IPs that
 * other nodes have had since their apply. So the watcher makes it resign first.
 */
int
hook_keepalived_reloading(const struct machine *machine)
{
	clock_ms_t deadline = clock_now() + RESIGN_MS;
	int status = prepare_vrrp_directory(machine);
	struct vrrp_instance before, next;

	if (!start_guard_has_own_files(machine))
		return EX_TEMPFAIL;
	loaded_files_record(machine->root, SERVICE_KEEPALIVED);
	vrrp_read_instance(machine->root, &before);
	vrrp_keep_instance(machine->root);
	vrrp_read_instance(machine->root, &next);
	while (vrrp_instance_moves(&before, &next) && clock_left(deadline) > 0 &&
	       handover_is_holder(&before))
		poll(NULL, 0, POLL_MS);
	/*
	 * After such a change keepalived sees a new instance, which begins as a backup.
	 */
	if (before.router_id != next.router_id ||
	    !address_equal(&before.own, &next.own) ||
	    !streq(before.interface, next.interface))
		handover_begin(&next, ELECTION_SECONDS);
	return status;
}

/*
 * This runs before a unit makes keepalived resign. systemd sets no MAINPID if the
 * process has ended already. A single proxy has nobody to wait for, so its addresses
 * linger only for the last answers.
 */
int
hook_resigning(const struct machine *machine)
{
	struct vrrp_instance instance;

	vrrp_read_instance(machine->root, &instance);
	if (!getenv("MAINPID"))
		return 0;
	/* Ask now, while this node still serves: after the move, time is short. */
	if (handover_is_holder(&instance) &&
	    systemd_is_ending(SERVICE_HAPROXY, JOBS_MS))
		vrrp_set_haproxy_ending(machine->root, true);
	if (vrrp_is_haproxy_ending(machine->root))
		handover_begin(&instance, VRRP_LINGER_SECONDS + ANSWER_SECONDS);
	else if (handover_has_peers(&instance))
		handover_begin(&instance, VRRP_LINGER_SECONDS);
	return 0;
}

int
hook_resigned(const struct machine *machine)
{
	struct vrrp_instance instance;

	vrrp_read_instance(machine->root, &instance);
	if (vrrp_is_haproxy_ending(machine->root)) {
		if (handover_has_peers(&instance))
			handover_await_successor(&instance, VRRP_LINGER_SECONDS);
		last_answers_to_users(machine);
		handover_finish(&instance);
	} else if (handover_await_successor(&instance, ELECTION_SECONDS + 1)) {
		handover_finish(&instance);
	}
	vrrp_set_haproxy_ending(machine->root, false);
	/* If the watcher stops too, no inspection follows. */
	handover_end_own_connections(&instance);
	return 0;
}

/*
 * A keepalived that was killed leaves the virtual IP on the interface. It is handed
 * over if there is another node, and hook_resigned() completes that; otherwise it is
 * removed. A VRRP process that outlives its parent resigns by itself, and the address
 * cannot linger then. --dont-release-vrrp would prevent that, but also keep keepalived
 * from restoring promote_secondaries and deleting its VMAC interfaces at every stop.
 */
int
hook_keepalived_stopped(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	struct vrrp_instance instance;
	int result = 0;

	vrrp_read_instance(machine->root, &instance);
	if (handover_has_peers(&instance) && handover_is_holder(&instance))
		return handover_resign(machine->root, &instance) < 0 ? EX_OSERR : 0;
	FOR_EACH_IN (vip, &applied->cluster.vips)
		result |= handover_drop(machine->root, &vip->address);
	return result < 0 ? EX_OSERR : 0;
}
