#include "apply/outdated.h"

#include <poll.h>
#include <sysexits.h>

#include "apply/restart_turn.h"
#include "base/member.h"
#include "base/network.h"
#include "deploy/systemd.h"
#include "host/pending_restart.h"
#include "host/units.h"
#include "host/watch_report.h"
#include "plan/applied.h"
#include "vrrp/vrrp_directory.h"

/* An apply that runs meanwhile reloads too. */
#define LOCK_MS 30000
/* After a reload HAProxy's master executes the new program at once. */
#define REPLACED_MS 5000
#define QUERY_MS    2000
#define POLL_MS     50
/* In this time a standby that has just found its turn stops its keepalived. */
#define ANNOUNCE_MS 1000
/* After this the package manager goes on, and an inspection completes the restart. */
#define TURN_MS 10000

static char *
describe(const struct machine *machine, enum service service)
{
	return unit_describe_outdated(
	    machine->root, service, systemd_main_pid(service));
}

static bool
is_outdated(const struct machine *machine, enum service service)
{
	AUTO_FREE char *sentence = NULL;

	/* It would start again by itself, but be missed by a status meanwhile. */
	if (service == SERVICE_WATCH)
		return units_watcher_is_outdated(machine->root) &&
		       !systemd_is_stopped(service);
	sentence = systemd_is_active(service) ? describe(machine, service) : NULL;
	return sentence != NULL;
}

static bool
is_vrrp_stopped(const struct machine *machine)
{
	json_auto_t *report = watch_report_read(machine->root);

	return member_is(report, "vrrp.state", "stopped");
}

/*
 * Returns whether keepalived has started its instance in time. systemd reports the
 * restart as done as soon as there is a process, even if that exits at once.
 */
static bool
await_vrrp(const struct machine *machine)
{
	clock_ms_t deadline = clock_now() + REPLACED_MS;

	while (is_vrrp_stopped(machine)) {
		if (clock_left(deadline) == 0)
			return false;
		poll(NULL, 0, POLL_MS);
	}
	return true;
}

static int
replace(const struct machine *machine, enum service service)
{
	clock_ms_t deadline;
	AUTO_FREE char *sentence = NULL;

	if ((service_row(service)->replacement == REPLACED_BY_RELOAD
		    ? systemd_reload(service, false)
		    : systemd_restart(service)) < 0)
		return systemd_is_withdrawn(service) ? 0 : -1;
	deadline = clock_now() + REPLACED_MS;
	while (is_outdated(machine, service)) {
		if (clock_left(deadline) == 0) {
			sentence = describe(machine, service);
			return log_warnx(
			    "%s", sentence ? sentence : service_unit(service));
		}
		poll(NULL, 0, POLL_MS);
	}
	if (service == SERVICE_KEEPALIVED && !await_vrrp(machine))
		log_warnx(
		    "%s was restarted, but does not run yet: see \"journalctl -u %s\"",
		    service_unit(service), service_unit(service));
	else
		log_info("%s now runs the installed version", service_unit(service));
	return 0;
}

static bool
holds_vip(const struct cluster *cluster)
{
	FOR_EACH_IN (vip, &cluster->vips)
		if (network_holds(&vip->address))
			return true;
	return false;
}

/* A node that may not take the virtual IP, such as a drained one, is missed by nobody.
 */
static bool
wait_for_turn(const struct machine *machine, int milliseconds)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	clock_ms_t deadline = clock_now() + milliseconds;

	while (!holds_vip(&applied->cluster)) {
		AUTO_ANSWERS(answers);

		if (!applied->self || !vrrp_is_fit(machine->root))
			return true;
		poll(NULL, 0, ANNOUNCE_MS);
		query_nodes(&applied->cluster, QUERY_MS, -1, answers);
		if (restart_turn_has_come(&applied->cluster, answers, applied->self))
			return !holds_vip(&applied->cluster);
		if (clock_left(deadline) == 0)
			break;
	}
	return false;
}

/* After a failure the replaced code is reported as a problem, and nothing is retried.
 */
static int
restart_keepalived(const struct machine *machine)
{
	int result = replace(machine, SERVICE_KEEPALIVED);

	machine_remove(machine, PENDING_RESTART_FILE);
	return result;
}

static int
replace_keepalived(const struct machine *machine)
{
	pid_t pid = systemd_main_pid(SERVICE_KEEPALIVED);
	/* An earlier update has left it to the inspection already. */
	int wait_ms = pending_restart_read(machine->root) == pid ? 0 : TURN_MS;

	if (pending_restart_write(machine->root, pid) < 0)
		return -1;
	if (wait_for_turn(machine, wait_ms))
		return restart_keepalived(machine);
	log_info(
	    "%s will be restarted automatically, once another node holds the virtual IP",
	    service_unit(SERVICE_KEEPALIVED));
	return 0;
}

int
outdated_replace(const struct machine *machine)
{
	AUTO_CLOSE int lock = -1;
	int status = machine_require_lock(machine, LOCK_MS, &lock);

	if (status)
		return status;
	systemd_set_jobs(JOBS_YIELDING);
	FOR_EACH_SERVICE (service)
		if (service_row(service)->replacement != REPLACED_BY_OTHERS &&
		    is_outdated(machine, service) &&
		    (service == SERVICE_KEEPALIVED ? replace_keepalived(machine)
						   : replace(machine, service)) < 0)
			status = EX_UNAVAILABLE;
	return status;
}

void
outdated_resume(const struct machine *machine)
{
	AUTO_CLOSE int lock = -1;

	if (!machine_has(machine, PENDING_RESTART_FILE) ||
	    (is_outdated(machine, SERVICE_KEEPALIVED) && !wait_for_turn(machine, 0)))
		return;
	lock = machine_lock(machine, 0);
	if (lock < 0)
		return;
	systemd_set_jobs(JOBS_YIELDING);
	if (is_outdated(machine, SERVICE_KEEPALIVED))
		restart_keepalived(machine);
	else
		machine_remove(machine, PENDING_RESTART_FILE);
	systemd_set_jobs(JOBS_AWAITED);
}
