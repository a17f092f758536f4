#include "system/service.h"

#include <limits.h>

#include "base/file.h"
#include "base/process.h"
#include "base/value.h"

/* Longer than any start or stop takes, see TimeoutStopSec in the units. */
#define SYSTEMCTL_MS 60000

static const struct {
	const char *unit;
	bool shared;        /* others use it too */
	const char *starts; /* the service that a socket starts */
} services[SERVICES] = {
    [SERVICE_OLD_PORT_SOCKET] = {"cmonha-ui-check-former.socket", false,
	"cmonha-ui-check-former.service"},
    [SERVICE_XINETD] = {"xinetd.service", true, NULL},
    [SERVICE_CHECK_SOCKET] = {"cmonha-ui-check.socket", false,
	"cmonha-ui-check.service"},
    [SERVICE_LEADER] = {"cmonha-ui-leader.service", false, NULL},
    [SERVICE_HAPROXY] = {"cmonha-ui-haproxy.service", false, NULL},
    [SERVICE_KEEPALIVED] = {"cmonha-ui-keepalived.service", false, NULL},
    [SERVICE_WATCH] = {"cmonha-ui-watch.service", false, NULL},
};

static enum service_jobs jobs;

void
service_set_jobs(enum service_jobs how)
{
	jobs = how;
}

/* Of a verb that queues a job. */
static const char *
option(void)
{
	static const char *const options[] = {[JOBS_AWAITED] = "--quiet",
	    [JOBS_QUEUED] = "--no-block",
	    [JOBS_UNORDERED] = "--job-mode=ignore-dependencies"};

	return options[jobs];
}

const char *
service_unit(enum service service)
{
	return services[service].unit;
}

/* systemctl's output is part of the message: it names the unit and the next step. */
static int
systemctl(const char *verb, const char *option, const char *unit, bool quiet)
{
	AUTO(process_result) result =
	    process_capture(ARGV("systemctl", verb, option, unit), SYSTEMCTL_MS);
	char words[64];

	if (!process_succeeded(&result) && !quiet)
		log_warnx("systemctl %s%s%s %s\n%s", verb, unit ? " " : "",
		    unit ? unit : "", process_describe_end(&result, words),
		    text_string(&result.output));
	return process_succeeded(&result) ? 0 : -1;
}

enum activity { RUNS, STARTS_OR_STOPS, STOPPED, UNKNOWN };

/* Exit statuses of systemctl(1): 0, running or reloading; 3, not; 4, no such unit. */
static enum activity
find_activity(enum service service)
{
	AUTO(process_result) result = process_capture(
	    ARGV("systemctl", "is-active", "--no-pager", services[service].unit),
	    SYSTEMCTL_MS);
	const char *state = text_string(&result.output);

	if (process_succeeded(&result))
		return RUNS;
	if (result.end != PROCESS_EXITED || (result.status != 3 && result.status != 4))
		return UNKNOWN;
	if (starts_with(state, "activating") || starts_with(state, "deactivating"))
		return STARTS_OR_STOPS;
	return STOPPED;
}

bool
service_is_active(enum service service)
{
	return find_activity(service) == RUNS;
}

bool
service_is_inactive(enum service service)
{
	enum activity activity = find_activity(service);

	return activity == STOPPED || activity == STARTS_OR_STOPS;
}

bool
service_is_stopped(enum service service)
{
	return find_activity(service) == STOPPED;
}

/* Its output counts: it fails too for a unit that is static, or does not exist. */
enum service_state
service_state(enum service service)
{
	AUTO_FREE char *state = process_read(
	    ARGV("systemctl", "is-enabled", services[service].unit), SYSTEMCTL_MS);

	if (starts_with(state, "masked"))
		return SERVICE_MASKED;
	return starts_with(state, "disabled") ? SERVICE_DISABLED : SERVICE_ENABLED;
}

char *
service_property(const char *unit, const char *name)
{
	AUTO_FREE char *property = format_string("--property=%s", name);

	return process_read(
	    ARGV("systemctl", "show", property, "--value", unit), SYSTEMCTL_MS);
}

/* 0 if it has none. */
static int
get_number(const char *unit, const char *name)
{
	AUTO_FREE char *value = service_property(unit, name);
	int64_t number = 0;

	value_number(value_trim(value), 0, INT_MAX, &number);
	return (int)number;
}

int
service_main_pid(enum service service)
{
	return get_number(services[service].unit, "MainPID");
}

bool
service_has_job(const char *unit)
{
	return get_number(unit, "Job") != 0;
}

int
service_reload_units(void)
{
	return systemctl("daemon-reload", "--quiet", NULL, false);
}

static bool
is_installed(const struct machine *machine, const char *unit)
{
	FOR_EACH_WORD (top, "/etc /lib /usr/lib", " ") {
		const char *path =
		    PATH("%s%s/systemd/system/%s", machine->root, top, unit);

		if (file_exists(path) && !machine_leads_out(machine, path))
			return true;
	}
	return false;
}

/* systemctl would follow such links of an image. */
static bool
links_lead_out(const struct machine *machine)
{
	const char *units = BELOW(machine->root, UNITS_DIRECTORY);

	return machine_leads_out(machine, units) ||
	       machine_leads_out(machine, BELOW(units, "/multi-user.target.wants")) ||
	       machine_leads_out(machine, BELOW(units, "/sockets.target.wants"));
}

static int
systemctl_offline(const struct machine *machine, const char *verb, enum service service)
{
	const char *unit = services[service].unit;
	AUTO_FREE char *option =
	    format_string("--root=%s", *machine->root ? machine->root : "/");

	if (services[service].shared || !is_installed(machine, unit))
		return 0;
	return links_lead_out(machine) ? -1 : systemctl(verb, option, unit, false);
}

int
service_enable(const struct machine *machine, enum service service)
{
	return systemctl_offline(machine, "enable", service);
}

int
service_disable(const struct machine *machine, enum service service)
{
	return systemctl_offline(machine, "disable", service);
}

int
service_set_enabled(enum service service, bool enabled)
{
	return systemctl(
	    enabled ? "enable" : "disable", "--quiet", services[service].unit, false);
}

int
service_start(enum service service)
{
	const char *unit = services[service].unit;

	/* A unit that failed too often before would be refused, though its file is new.
	 */
	systemctl("reset-failed", "--quiet", unit, true);
	if (!services[service].shared && service_set_enabled(service, true) < 0)
		return -1;
	/* Left by a socket that failed: systemd would refuse to start it. */
	if (services[service].starts &&
	    systemctl("is-active", "--quiet", services[service].starts, true) == 0 &&
	    systemctl("stop", option(), services[service].starts, false) < 0)
		return -1;
	return systemctl("start", option(), unit, false);
}

/*
 * With the packaged units one call stops the service with its socket and starts both
 * again. It fails if an administrator's own unit file of the service does not require
 * the socket; then nothing may start the service between its stop and the start.
 */
static int
restart_socket(enum service service)
{
	const char *unit = services[service].unit;

	if (systemctl("restart", option(), unit, true) == 0)
		return 0;
	systemctl("stop", option(), unit, true);
	if (systemctl("stop", option(), services[service].starts, false) < 0)
		return -1;
	systemctl("reset-failed", "--quiet", unit, true);
	return systemctl("start", option(), unit, false);
}

int
service_reload(enum service service)
{
	if (service_is_inactive(service))
		return service_start(service);
	if (services[service].starts)
		return restart_socket(service);
	return systemctl("reload", option(), services[service].unit, false);
}

int
service_restart(enum service service)
{
	return systemctl("restart", option(), services[service].unit, false);
}

int
service_replace(enum service service)
{
	if (service_is_inactive(service))
		return service_start(service);
	return systemctl("stop", option(), services[service].starts, false);
}

int
service_stop_or_reload(enum service service)
{
	const char *unit = services[service].unit;
	bool inactive = service_is_inactive(service);

	if (services[service].shared)
		return inactive ? 0 : systemctl("reload", option(), unit, false);
	/* Also if it is not active: systemd may be about to start it again after a
	   failure. That fails for a unit that does not exist. */
	if (systemctl("stop", option(), unit, inactive) < 0 && !inactive)
		return -1;
	/* A service that a socket has started outlives it. */
	if (services[service].starts)
		systemctl("stop", option(), services[service].starts, true);
	systemctl("reset-failed", "--quiet", unit, true);
	/* Fails if its file never existed. */
	systemctl("disable", "--quiet", unit, true);
	return 0;
}

void
service_stop_unit(const char *unit)
{
	systemctl("stop", option(), unit, true);
}

void
service_start_unit(const char *unit)
{
	systemctl("start", option(), unit, true);
}

void
service_queue_unit(const char *unit)
{
	systemctl("start", "--no-block", unit, true);
}
