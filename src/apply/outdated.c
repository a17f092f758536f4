#include "apply/outdated.h"

#include <poll.h>
#include <sysexits.h>

#include "base/network.h"
#include "host/units.h"
#include "overview/judgement.h"
#include "plan/applied.h"
#include "deploy/service.h"

/* An apply that runs meanwhile reloads too. */
#define LOCK_MS 30000
/* After a reload HAProxy's master executes the new program at once. */
#define REPLACED_MS 5000
#define QUERY_MS    2000
#define POLL_MS     50

static char *
describe(const struct machine *machine, enum service service)
{
	return unit_describe_outdated(
	    machine->root, service, service_main_pid(service));
}

static bool
is_outdated(const struct machine *machine, enum service service)
{
	AUTO_FREE char *sentence = NULL;

	/* It would start again by itself, but be missed by a status meanwhile. */
	if (service == SERVICE_WATCH)
		return units_watcher_is_outdated(machine->root) &&
		       !service_is_stopped(service);
	sentence = service_is_active(service) ? describe(machine, service) : NULL;
	return sentence != NULL;
}

/* Whether this node has a virtual IP that no other would take. */
static bool
is_indispensable(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	AUTO_ANSWERS(answers);
	bool is_needed = false;

	FOR_EACH_IN (vip, &applied->cluster.vips)
		is_needed |= network_holds(&vip->address);
	if (is_needed && applied->self) {
		query_nodes(&applied->cluster, QUERY_MS, -1, answers);
		is_needed =
		    !judgement_has_successor(&applied->cluster, answers, applied->self);
	}
	return is_needed;
}

static int
replace(const struct machine *machine, enum service service)
{
	clock_ms_t deadline;
	AUTO_FREE char *sentence = NULL;

	if ((service_row(service)->replacement == REPLACED_BY_RELOAD
		    ? service_reload(service, false)
		    : service_restart(service)) < 0)
		return service_is_withdrawn(service) ? 0 : -1;
	deadline = clock_now() + REPLACED_MS;
	while (is_outdated(machine, service)) {
		if (clock_left(deadline) == 0) {
			sentence = describe(machine, service);
			return log_warnx(
			    "%s", sentence ? sentence : service_unit(service));
		}
		poll(NULL, 0, POLL_MS);
	}
	log_info("%s now runs the installed version", service_unit(service));
	return 0;
}

static int
replace_keepalived(const struct machine *machine)
{
	AUTO_FREE char *sentence = NULL;

	if (!is_indispensable(machine))
		return replace(machine, SERVICE_KEEPALIVED);
	sentence = describe(machine, SERVICE_KEEPALIVED);
	if (sentence)
		log_warnx(
		    "this node has the virtual IP, and no other could take it: %s",
		    sentence);
	return 0;
}

int
outdated_replace(const struct machine *machine)
{
	AUTO_CLOSE int lock = -1;
	int status = machine_require_lock(machine, LOCK_MS, &lock);

	if (status)
		return status;
	service_set_jobs(JOBS_YIELDING);
	FOR_EACH_SERVICE (service)
		if (service_row(service)->replacement != REPLACED_BY_OTHERS &&
		    is_outdated(machine, service) &&
		    (service == SERVICE_KEEPALIVED ? replace_keepalived(machine)
						   : replace(machine, service)) < 0)
			status = EX_UNAVAILABLE;
	return status;
}
