#include "deploy/systemd.h"

#include <limits.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/process.h"
#include "base/value.h"

/* The time limit of systemctl: longer than any start or stop (see TimeoutStopSec). */
#define SYSTEMCTL_MS 60000

static enum systemd_jobs jobs;
static bool is_in_batch, owes_reload;

void
systemd_set_jobs(enum systemd_jobs how)
{
	jobs = how;
}

/* Returns the option for a verb that queues a job. */
static const char *
option(void)
{
	static const char *const options[] = {[JOBS_AWAITED] = "--quiet",
	    [JOBS_YIELDING] = "--job-mode=fail",
	    [JOBS_QUEUED] = "--no-block",
	    [JOBS_UNORDERED] = "--job-mode=ignore-dependencies"};

	return options[jobs];
}

/* With --quiet, systemctl says nothing of a job that has failed. */
static int
report_failure(const char *verb, const char *unit, const struct process_result *result)
{
	AUTO(text) message = {0};
	char words[64];

	text_addf(&message, "systemctl %s%s%s %s", verb, unit ? " " : "",
	    unit ? unit : "", process_describe_end(result, words));
	if (unit && !streq(verb, "enable") && !streq(verb, "disable")) {
		text_addf(&message, "; ");
		service_add_journal(&message, unit);
	}
	FOR_EACH_WORD (line, text_string(&result->output), "\n")
		text_addf(&message, "\n%s", line);
	return log_warnx("%s", message.data);
}

static int
systemctl(const char *verb, const char *option, const char *unit, bool quiet)
{
	AUTO(process_result) result =
	    process_capture(ARGV("systemctl", verb, option, unit), SYSTEMCTL_MS);

	if (process_succeeded(&result))
		return 0;
	return quiet ? -1 : report_failure(verb, unit, &result);
}

enum activity { RUNS, STARTS_OR_STOPS, STOPPED, FAILED, UNKNOWN };

/*
 * systemctl(1) exits with 0 if the unit is running or reloading, with 3 if it is not,
 * and with 4 if there is no such unit.
 */
static enum activity
find_activity(const char *unit)
{
	AUTO(process_result) result = process_capture(
	    ARGV("systemctl", "is-active", "--no-pager", unit), SYSTEMCTL_MS);
	const char *state = text_string(&result.output);

	if (process_succeeded(&result))
		return RUNS;
	if (result.end != PROCESS_EXITED || (result.status != 3 && result.status != 4))
		return UNKNOWN;
	if (starts_with(state, "activating") || starts_with(state, "deactivating"))
		return STARTS_OR_STOPS;
	return starts_with(state, "failed") ? FAILED : STOPPED;
}

bool
systemd_is_active(enum service service)
{
	return find_activity(service_unit(service)) == RUNS;
}

bool
systemd_unit_is_active(const char *unit)
{
	return find_activity(unit) == RUNS;
}

bool
systemd_is_inactive(enum service service)
{
	enum activity activity = find_activity(service_unit(service));

	return activity != RUNS && activity != UNKNOWN;
}

bool
systemd_is_stopped(enum service service)
{
	enum activity activity = find_activity(service_unit(service));

	return activity == STOPPED || activity == FAILED;
}

/* Returns the line of the service's job, or "". The caller frees it. */
static char *
read_job(enum service service, int milliseconds)
{
	return process_read(
	    ARGV("systemctl", "list-jobs", "--no-legend", service_unit(service)),
	    milliseconds);
}

bool
systemd_is_ending(enum service service, int milliseconds)
{
	AUTO_FREE char *job = read_job(service, milliseconds);

	return strstr(job, " stop ") || strstr(job, " restart ");
}

/* Looks for a stop job before the state: when the job is gone, the unit has stopped. */
bool
systemd_is_withdrawn(enum service service)
{
	AUTO_FREE char *job = read_job(service, SYSTEMCTL_MS);

	return strstr(job, " stop ") || find_activity(service_unit(service)) == STOPPED;
}

/*
 * Only systemctl's output counts, because the command also fails for a unit that is
 * static or does not exist.
 */
enum systemd_state
systemd_state(enum service service)
{
	AUTO_FREE char *state = process_read(
	    ARGV("systemctl", "is-enabled", service_unit(service)), SYSTEMCTL_MS);

	if (starts_with(state, "masked"))
		return SYSTEMD_MASKED;
	return starts_with(state, "disabled") ? SYSTEMD_DISABLED : SYSTEMD_ENABLED;
}

char *
systemd_property(const char *unit, const char *name)
{
	return process_read(
	    ARGV("systemctl", "show", FORMAT("--property=%s", name), "--value", unit),
	    SYSTEMCTL_MS);
}

int
systemd_unit_pid(const char *unit)
{
	AUTO_FREE char *value = systemd_property(unit, "MainPID");
	int64_t pid = 0;

	value_number(value_trim(value), 0, INT_MAX, &pid);
	return (int)pid;
}

int
systemd_main_pid(enum service service)
{
	return systemd_unit_pid(service_unit(service));
}

bool
systemd_has_failed_within(const char *unit, int seconds)
{
	AUTO_FREE char *since =
	    systemd_property(unit, "InactiveEnterTimestampMonotonic");
	clock_ms_t age = clock_now() - strtoll(since, NULL, 10) / 1000;

	return find_activity(unit) == FAILED && age < (clock_ms_t)seconds * 1000;
}

bool
systemd_has_job(const char *unit)
{
	AUTO_FREE char *job = process_read_whole(
	    ARGV("systemctl", "show", "--property=Job", "--value", unit), SYSTEMCTL_MS);

	/* Without an answer there may be one, so the caller leaves the unit alone. */
	return !job || strtol(job, NULL, 10) > 0;
}

int
systemd_reload_units(void)
{
	owes_reload = false;
	return systemctl("daemon-reload", "--quiet", NULL, false);
}

void
systemd_begin_batch(void)
{
	is_in_batch = true;
}

void
systemd_end_batch(void)
{
	is_in_batch = false;
	if (owes_reload)
		systemd_reload_units();
}

/* Enables or disables the unit, as `verb` says. Helpers are left alone. */
static int
change_links(const char *verb, enum service service, bool quiet)
{
	int result;

	if (service_row(service)->is_helper)
		return 0;
	result = systemctl(verb, is_in_batch ? "--no-reload" : "--quiet",
	    service_unit(service), quiet);
	owes_reload |= is_in_batch && result == 0;
	return result;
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

/* Returns whether systemctl would follow a link that leads out of the image. */
static bool
links_lead_out(const struct machine *machine)
{
	const char *units = BELOW(machine->root, UNITS_DIRECTORY);

	return machine_leads_out(machine, units) ||
	       machine_leads_out(machine, BELOW(units, "/multi-user.target.wants")) ||
	       machine_leads_out(machine, BELOW(units, "/sockets.target.wants"));
}

int
systemd_set_enabled_offline(
    const struct machine *machine, enum service service, bool enabled)
{
	const char *unit = service_unit(service);
	const char *verb = enabled ? "enable" : "disable";
	const char *option = FORMAT("--root=%s", *machine->root ? machine->root : "/");

	if (service_row(service)->shared || service_row(service)->is_helper ||
	    !is_installed(machine, unit))
		return 0;
	return links_lead_out(machine) ? -1 : systemctl(verb, option, unit, false);
}

int
systemd_set_enabled(enum service service, bool enabled)
{
	return change_links(enabled ? "enable" : "disable", service, false);
}

int
systemd_start(enum service service)
{
	const char *unit = service_unit(service);

	/*
	 * A unit that failed too often before would be refused, though its file is new.
	 */
	systemd_forget_failure(unit);
	if (!service_row(service)->shared && systemd_set_enabled(service, true) < 0)
		return -1;
	/*
	 * A failed socket may have left its service running, and systemd would then
	 * refuse to start the socket.
	 */
	if (service_row(service)->activates &&
	    systemctl("is-active", "--quiet", service_row(service)->activates, true) ==
		0 &&
	    systemctl("stop", option(), service_row(service)->activates, false) < 0)
		return -1;
	return systemctl("start", option(), unit, false);
}

/*
 * Restarts a socket with the service that it starts. With the packaged units one call
 * of systemctl does that. The call fails if an administrator's own unit file of the
 * service does not require the socket; then the socket is stopped first, so that
 * nothing starts the service between its stop and the socket's start.
 */
static int
restart_socket(enum service service, const char *verb)
{
	const char *unit = service_unit(service);

	if (systemctl(verb, option(), unit, true) == 0)
		return 0;
	systemctl("stop", option(), unit, true);
	if (systemctl("stop", option(), service_row(service)->activates, false) < 0)
		return -1;
	systemd_forget_failure(unit);
	return systemctl("start", option(), unit, false);
}

/*
 * Starts a service that does not run. Without `may_start`, a unit that has not failed
 * gets "try-restart": only systemd can tell without a race whether it was stopped.
 */
static int
start_again(enum service service, bool may_start)
{
	return may_start || find_activity(service_unit(service)) == FAILED
		   ? systemd_start(service)
		   : systemd_restart(service);
}

/*
 * The service's process may exit at any moment, and the watcher does so during every
 * upgrade, when it notices its new program. The reload then fails, but the next start
 * reads the files.
 */
int
systemd_reload(enum service service, bool may_start)
{
	const char *unit = service_unit(service);
	int pid = systemd_main_pid(service);
	AUTO(process_result) result = {0};

	if (systemd_is_inactive(service))
		return start_again(service, may_start);
	if (service_row(service)->activates)
		return restart_socket(service, may_start ? "restart" : "try-restart");
	result =
	    process_capture(ARGV("systemctl", "reload", option(), unit), SYSTEMCTL_MS);
	if (process_succeeded(&result))
		return 0;
	if (pid && systemd_main_pid(service) != pid)
		return start_again(service, may_start);
	return report_failure("reload", unit, &result);
}

int
systemd_reload_running(enum service service)
{
	return systemctl("reload", option(), service_unit(service), false);
}

int
systemd_revive(enum service service)
{
	systemd_forget_failure(service_unit(service));
	return systemctl("restart", option(), service_unit(service), false);
}

int
systemd_restart(enum service service)
{
	return systemctl("try-restart", option(), service_unit(service), false);
}

int
systemd_replace(enum service service, bool may_start)
{
	if (systemd_is_inactive(service))
		return start_again(service, may_start);
	/* The socket may queue a start, which cancels a stop but joins a restart. */
	return systemctl(
	    "try-restart", option(), service_row(service)->activates, false);
}

int
systemd_stop_or_reload(enum service service)
{
	const char *unit = service_unit(service);
	bool inactive = systemd_is_inactive(service);

	if (service_row(service)->shared)
		return inactive ? 0 : systemctl("reload", option(), unit, false);
	/*
	 * An inactive unit is stopped too, because systemd may be about to restart it
	 * after a failure. The stop fails for a unit that does not exist.
	 */
	if (systemctl("stop", option(), unit, inactive) < 0 && !inactive)
		return -1;
	/* A service that a socket has started outlives it. */
	if (service_row(service)->activates)
		systemctl("stop", option(), service_row(service)->activates, true);
	systemd_forget_failure(unit);
	/* Disabling fails if the unit file never existed. */
	change_links("disable", service, true);
	return 0;
}

void
systemd_stop_unit(const char *unit)
{
	systemctl("stop", option(), unit, true);
}

void
systemd_start_unit(const char *unit)
{
	systemctl("start", option(), unit, true);
}

void
systemd_queue_unit(const char *unit)
{
	systemctl("start", "--no-block", unit, true);
}

void
systemd_queue_reload(const char *unit)
{
	systemctl("try-reload-or-restart", "--no-block", unit, true);
}

char *
systemd_list_failed(void)
{
	AUTO_FREE char *lines =
	    process_read_whole(ARGV("systemctl", "list-units", "--state=failed",
				   "--plain", "--no-legend", "cmonha-ui*"),
		SYSTEMCTL_MS);
	AUTO(text) names = {0};

	if (!lines)
		return NULL;
	FOR_EACH_LINE (line, lines)
		if (starts_with(line, "cmonha-ui"))
			text_addf(&names, "%.*s ", (int)strcspn(line, " "), line);
	return copy_string(text_string(&names));
}

void
systemd_forget_failure(const char *unit)
{
	systemctl("reset-failed", "--quiet", unit, true);
}
