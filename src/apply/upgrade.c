#include "apply/upgrade.h"

#include <poll.h>

#include "base/file.h"
#include "base/network.h"
#include "cluster/cluster.h"
#include "host/ports.h"
#include "plan/applied.h"
#include "programs/xinetd.h"
#include "system/service.h"

#define JOBS_MS      30000 /* longer than both services take to stop */
#define POLL_JOBS_MS 50

/*
 * Version 0.1.0 believed every listener. On a controller those of now are its own and
 * that of the UI, whose users are noted.
 */
static void
add_listener_users(const struct machine *machine, struct text *defaults)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	AUTO_FREE struct local_addresses *addresses = allocate(sizeof(*addresses));
	const struct node *self = applied->self;
	AUTO(text) users = {0};
	const char *reason;

	if (!self && network_local_addresses(addresses) == 0)
		self = cluster_find_self(&applied->cluster, NULL, addresses, &reason);
	/* An image does not have the listeners of this host. */
	if (self && (machine->services || !*machine->root))
		ports_add_foreign_users(&applied->cluster, self, &users);
	if (users.length)
		text_addf(defaults, "\n[check]\nlistener_users = %s%s\n",
		    applied->cluster.listener_users, users.data);
}

void
upgrade_find_defaults(const struct machine *machine, struct text *defaults)
{
	if (file_read_below(machine->root, CLUSTER_DEFAULTS, defaults) < 0 &&
	    !machine_has(machine, NODE_FILE)) {
		text_addf(defaults,
		    "# Made by the upgrade from version 0.1.0, for keys that the "
		    "cluster file lacks.\n\n[ui]\nclient_connections = off\n");
		add_listener_users(machine, defaults);
	}
}

/*
 * `systemctl stop cmonha-ui.target` returns before the services have stopped, and a
 * reload would cancel their stop.
 */
static void
wait_for_jobs(void)
{
	clock_ms_t deadline = clock_now() + JOBS_MS;

	for (enum service service = 0; service < SERVICES; service++)
		while (
		    service_has_job(service_unit(service)) && clock_left(deadline) > 0)
			poll(NULL, 0, POLL_JOBS_MS);
}

static bool
has_file_of(
    const struct machine *machine, const struct plan *plan, enum service service)
{
	FOR_EACH_FILE (file, plan)
		if (file->service == service && machine_has(machine, file->target))
			return true;
	return false;
}

/*
 * Whether this version adds the service to what runs: 0.1.0 had no watcher, and no
 * check where there is no controller; before 0.5.0 only proxies had a watcher. The
 * administrator's xinetd is not started for it.
 */
static bool
is_new(const struct machine *machine, const struct plan *plan, enum service service)
{
	if (service != SERVICE_WATCH && (service != SERVICE_CHECK_SOCKET ||
					    has_file_of(machine, plan, SERVICE_XINETD)))
		return false;
	return !has_file_of(machine, plan, service) &&
	       (service_is_active(SERVICE_KEEPALIVED) ||
		   (service == SERVICE_WATCH && !(plan->self->roles & NODE_PROXY)));
}

/*
 * Whether the check is served by another program now, and runs, or would if xinetd had
 * not been removed.
 */
static bool
replaces_running(
    const struct machine *machine, const struct plan *plan, enum service service)
{
	enum service other = SERVICES;

	if (service == SERVICE_XINETD)
		other = SERVICE_CHECK_SOCKET;
	else if (service == SERVICE_CHECK_SOCKET)
		other = SERVICE_XINETD;
	return other != SERVICES && !plan->services[other] &&
	       has_file_of(machine, plan, other) &&
	       !has_file_of(machine, plan, service) &&
	       (service_is_active(other) ||
		   (other == SERVICE_XINETD && xinetd_is_installed(machine) == 0));
}

unsigned
upgrade_inactive(const struct machine *machine)
{
	unsigned inactive = 0;

	/* Those would wait for xinetd's, which waits for this. */
	if (!machine->xinetd_stops)
		wait_for_jobs();
	for (enum service service = 0; service < SERVICES; service++)
		if (service_is_stopped(service) ||
		    (machine->xinetd_stops && service_has_job(service_unit(service))))
			inactive |= 1u << service;
	return inactive;
}

void
upgrade_limit(struct machine *machine, struct plan *plan)
{
	AUTO(text) names = {0};

	for (enum service service = 0; service < SERVICES; service++) {
		if (!plan->services[service] || !(machine->left_alone & 1u << service))
			continue;
		if (is_new(machine, plan, service) ||
		    replaces_running(machine, plan, service)) {
			machine->left_alone &= ~(1u << service);
			continue;
		}
		text_add_item(&names, service_unit(service));
		plan->services[service] = false;
		FOR_EACH_FILE (file, plan)
			if (file->service == service)
				file->service = SERVICES;
	}
	if (names.length)
		log_info("not running, and not started: %s", text_string(&names));
}
