#include "apply/activation.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "apply/readiness.h"
#include "deploy/managed_file.h"
#include "deploy/systemd.h"
#include "plan/loaded_files.h"
#include "programs/xinetd.h"
#include "vrrp/vrrp_directory.h"

void
activation_compare(struct activation *activation, const struct plan *used)
{
	for (size_t i = 0; i < used->file_count; i++) {
		const struct plan_file *file = &activation->plan->files[i];

		if (!managed_file_differs(&used->files[i], file))
			continue;
		activation->units |= plan_is_in(file, "/etc/systemd");
		if (file->service == SERVICES ||
		    (file->service == SERVICE_XINETD &&
			activation->scope->kind == SCOPE_XINETD_STOPS))
			continue;
		activation->changed[file->service] = true;
		if (streq(file->name, service_unit(file->service)))
			activation->unit_changed[file->service] = true;
	}
	/* The nftables table goes with the virtual IP, even if HAProxy stays. */
	activation->changed[SERVICE_ADDRESS] |=
	    activation->changed[SERVICE_KEEPALIVED] &&
	    !activation->plan->services[SERVICE_KEEPALIVED] &&
	    activation->plan->services[SERVICE_HAPROXY];
}

void
activation_compare_running(struct activation *activation)
{
	/* xinetd waits for this run, which therefore does no more than it must. */
	if (!activation->machine->services ||
	    activation->scope->kind == SCOPE_XINETD_STOPS)
		return;
	FOR_EACH_SERVICE (service) {
		if (activation->changed[service] ||
		    activation->scope->stopped[service] ||
		    !readiness_runs_other_files(
			activation->machine, activation->plan, service))
			continue;
		activation->changed[service] = activation->scope->stale[service] = true;
		if (service_row(service)->activates)
			activation->units = activation->unit_changed[service] = true;
	}
}

static int
stop(const struct activation *activation, enum service service)
{
	int result;

	/* A rollback may start again what this run has stopped. */
	activation->scope->startable[service] =
	    !scope_excludes(activation->scope, service);
	result = systemd_stop_or_reload(service);
	if (service != SERVICE_XINETD)
		return result;
	readiness_port_free(activation->check_port, READINESS_MS);
	return xinetd_restore(activation->machine) | result;
}

/*
 * keepalived stops before HAProxy, so that the virtual IP fails over while HAProxy
 * still serves.
 */
static int
stop_unwanted(const struct activation *activation)
{
	const bool *wanted = activation->plan->services;
	const char *root = activation->machine->root;
	bool ends_haproxy =
	    !wanted[SERVICE_HAPROXY] && activation->changed[SERVICE_HAPROXY];
	int result = 0;

	if (ends_haproxy)
		vrrp_set_haproxy_ending(root, true);
	for (int i = SERVICES - 1; i >= 0; i--)
		if (!wanted[i] && activation->changed[i])
			result |= stop(activation, (enum service)i);
	if (ends_haproxy)
		vrrp_set_haproxy_ending(root, false);
	return result;
}

/*
 * A reload of xinetd leaves its cmonhachk running. That process exits when the
 * timestamp of its cluster file changes.
 *
 * xinetd may have started the process just before the reload, with the former
 * arguments. If the timestamp changed before that process has read its files, the
 * process would stay. So the timestamp changes only after a response.
 */
static int
reload_xinetd(const struct machine *machine, int check_port, bool may_start)
{
	const char *path = BELOW(machine->root, CLUSTER_FILE_APPLIED);

	if (systemd_reload(SERVICE_XINETD, may_start) < 0)
		return -1;
	readiness_check_is_alive(check_port, READINESS_MS);
	if (utimensat(AT_FDCWD, path, NULL, AT_SYMLINK_NOFOLLOW) < 0)
		log_warn("%s: cannot set its time", path);
	return 0;
}

static int
start_or_reload(const struct activation *activation, enum service service)
{
	const struct machine *machine = activation->machine;
	bool may_start = scope_may_start(activation->scope, service);

	if (service == SERVICE_XINETD && !activation->back &&
	    activation->scope->kind == SCOPE_ALL && xinetd_enable(machine) < 0)
		return -1;
	if (!activation->changed[service])
		return !may_start || systemd_is_active(service)
			   ? 0
			   : systemd_start(service);
	/*
	 * The socket goes on listening if only the service that it starts has changed.
	 */
	if (service_row(service)->activates && !activation->unit_changed[service])
		return systemd_replace(service, may_start);
	if (service == SERVICE_XINETD)
		return reload_xinetd(
		    machine, activation->plan->cluster->check_port, may_start);
	return systemd_reload(service, may_start);
}

static bool
is_left_alone(const struct activation *activation, enum service service)
{
	if (!scope_excludes(activation->scope, service))
		return false;
	log_info("%s was stopped meanwhile, and is not started", service_unit(service));
	return true;
}

static int
serve(const struct activation *activation, enum service service)
{
	const struct plan *plan = activation->plan;

	if (is_left_alone(activation, service))
		return 0;
	if (start_or_reload(activation, service) == 0 &&
	    (!plan->self || readiness_service(activation->machine, plan, service,
				activation->before[service], READINESS_MS) == 0))
		return 0;
	/* A stop is no reason to roll back. */
	if (is_left_alone(activation, service))
		return 0;
	/* Without a controller the node serves users also without its check. */
	if (plan->self && !(plan->self->roles & NODE_CONTROLLER) &&
	    (service == SERVICE_XINETD || service == SERVICE_CHECK_SOCKET)) {
		log_warnx(
		    "the check is not served, but everything else is applied, because "
		    "this node has no controller. Free port %d, or change it in section "
		    "[check]",
		    plan->cluster->check_port);
		return 0;
	}
	if (activation->back)
		log_warnx("%s %s", service_unit(service),
		    systemd_is_active(service) ? "still uses the new files"
					       : "is not running");
	return -1;
}

/*
 * systemd has started the helpers with their services, unless somebody has stopped one
 * since. The node serves without them, so a failure rolls nothing back.
 */
static void
start_helpers(const struct activation *activation)
{
	FOR_EACH_SERVICE (service)
		if (service_row(service)->is_helper &&
		    activation->plan->services[service] &&
		    scope_may_start(activation->scope, service) &&
		    !systemd_is_active(service))
			systemd_start(service);
}

/*
 * A service that somebody has started during this run may have read the files from
 * before the switch. It serves with those, so a failure rolls nothing back.
 */
static void
reload_stale(const struct activation *activation)
{
	const char *root = activation->machine->root;
	clock_ms_t deadline = clock_now() + SCOPE_JOBS_MS;

	FOR_EACH_SERVICE (service) {
		/* The watcher reads its file only a moment after its reload. */
		if ((service == SERVICE_WATCH && activation->changed[service]) ||
		    !loaded_files_differ(root, service))
			continue;
		/* systemd would merge a reload into a start that is under way. */
		scope_await_job(service, deadline);
		if (!loaded_files_differ(root, service) || !systemd_is_active(service))
			continue;
		log_info("%s has loaded other files meanwhile: reloading it",
		    service_unit(service));
		systemd_reload_running(service);
	}
}

int
activation_run(const struct activation *activation)
{
	const bool *wanted = activation->plan->services;
	bool opens_old_port =
	    wanted[SERVICE_OLD_PORT_SOCKET] &&
	    scope_may_start(activation->scope, SERVICE_OLD_PORT_SOCKET) &&
	    !systemd_is_active(SERVICE_OLD_PORT_SOCKET);
	int result;

	/*
	 * A socket unit releases its port when systemd reads that the port has changed.
	 */
	if (opens_old_port)
		systemd_start_unit(service_unit(SERVICE_OLD_PORT_SOCKET));
	result = activation->units ? systemd_reload_units() : 0;
	systemd_begin_batch();
	/* This comes first, because xinetd and systemd's socket use the same port. */
	result |= stop_unwanted(activation);
	for (enum service i = 0; i < SERVICES; i++)
		if (wanted[i] && !service_row(i)->is_helper &&
		    !(opens_old_port && i == SERVICE_OLD_PORT_SOCKET) &&
		    (activation->back ? activation->changed[i] : result == 0))
			result |= serve(activation, i);
	/*
	 * This enables the old port's socket for the next boot, and starts it if the
	 * check's socket did not share the port.
	 */
	if (result == 0 && opens_old_port)
		result = systemd_start(SERVICE_OLD_PORT_SOCKET);
	if (result == 0)
		start_helpers(activation);
	/*
	 * Two runs must not wait for systemd, which waits for them: the recovery at a
	 * service's start, whose plan lacks `self`, and the run at xinetd's stop.
	 */
	if (result == 0 && activation->plan->self &&
	    activation->scope->kind != SCOPE_XINETD_STOPS)
		reload_stale(activation);
	systemd_end_batch();
	return result;
}
