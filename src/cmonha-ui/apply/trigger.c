#include "apply/trigger.h"

#include <sysexits.h>

#include "apply/apply.h"
#include "apply/changelog.h"
#include "apply/peers.h"
#include "deploy/systemd.h"
#include "plan/applied.h"
#include "programs/xinetd.h"

/* xinetd waits 8 s for its guard, and a takeover on an overloaded host needs 5 s. */
#define TAKEOVER_LOCK_MS 3000

static bool
is_first_installation(const struct machine *machine)
{
	return machine_has(machine, CLUSTER_FILE) &&
	       machine_has(machine, SETUP_PENDING_FILE);
}

static bool
is_configured(const struct machine *machine)
{
	return machine_has(machine, CLUSTER_FILE) ||
	       machine_has(machine, CLUSTER_FILE_APPLIED);
}

/* Whoever removes xinetd (autoremove, a hardening role) does not think of the check. */
static bool
has_lost_xinetd(const struct machine *machine)
{
	return machine_has(machine, XINETD_FILE) && xinetd_is_installed(machine) == 0;
}

static bool
has_files_of_other_node(const struct machine *machine)
{
	AUTO_FREE char *other = applied_find_other_node(machine->root);

	return other != NULL;
}

/*
 * The guard is also stopped with UNIT_TARGET, before sysinit.target at a shutdown or in
 * the emergency mode, and before the rescue mode begins.
 */
static bool
is_losing_xinetd(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);

	return applied->cluster.node_count && applied->cluster.server == SERVER_AUTO &&
	       machine_has(machine, XINETD_FILE) &&
	       systemd_has_job(service_unit(SERVICE_XINETD)) &&
	       !systemd_has_job("sysinit.target") && !systemd_has_job("rescue.target");
}

/*
 * xinetd's stop is reported only once, so it must not be lost to an inspection that has
 * the lock for a moment. The wait is short, because an apply that has the lock may
 * itself be waiting for xinetd.
 */
static bool
can_take_over_from_xinetd(const struct machine *machine)
{
	if (!is_losing_xinetd(machine))
		return false;
	if (!machine_await_unlock(machine, TAKEOVER_LOCK_MS)) {
		log_warnx("systemd's socket does not take the check over from xinetd, "
			  "because another instance is running; if xinetd stays "
			  "stopped, run: cmonha-ui apply");
		return false;
	}
	/* The other instance may have changed what serves the check. */
	return is_losing_xinetd(machine);
}

/* What was stopped, disabled or edited since the last apply stays so. */
#define AGAIN .source = APPLY_APPLIED, .scope = SCOPE_RUNNING

static const struct trigger {
	enum event event;
	bool (*holds)(const struct machine *machine); /* NULL: always */
	const char *reason;                           /* NULL: the package's versions */
	const char *policy; /* the action that policy-rc.d may forbid */
	struct apply_request request;
} triggers[] = {
    {EVENT_INSTALLED, is_first_installation, "the package was installed", "start",
	{.address = ADDRESS_DEFERRED}},
    {EVENT_INSTALLED, is_configured, NULL, "restart", {AGAIN}},
    {EVENT_RECONFIGURED, NULL, "the package was reconfigured", NULL,
	{.source = APPLY_EDITED}},
    {EVENT_SETUP, NULL, "the first apply was deferred", NULL,
	{.address = ADDRESS_AWAITED}},
    {EVENT_PROGRAMS_CHANGED, has_lost_xinetd, "xinetd was removed", "restart", {AGAIN}},
    {EVENT_REFRESH, has_files_of_other_node, "the files were made for another node",
	NULL, {AGAIN}},
    {EVENT_REFRESH, peers_have_caught_up,
	"the other nodes no longer need the settings that were kept for them", NULL,
	{AGAIN}},
    {EVENT_REFRESH, NULL, "this node's interface or network may have changed", NULL,
	{AGAIN}},
    {EVENT_XINETD_STOPPING, can_take_over_from_xinetd,
	"xinetd is stopping, so systemd's socket serves the check from now on", NULL,
	{.source = APPLY_APPLIED, .scope = SCOPE_XINETD_STOPS}},
};

/* The cluster file is blamed only for its own errors. */
static void
report_failure(const struct trigger *trigger, int status)
{
	if (trigger->request.source == APPLY_APPLIED)
		log_warnx(
		    "the automatic apply has failed, the applied files stay in use; see the message "
		    "above, then run: cmonha-ui apply");
	else if (status == EX_CONFIG)
		log_warnx("not applied; fix " CLUSTER_FILE " and run: cmonha-ui apply");
	else
		log_warnx(
		    "not applied; see the message above, then run: cmonha-ui apply");
}

/* Appends what has happened to the package. Returns whether its version has changed. */
static bool
describe_installation(const struct machine *machine, struct text *reason)
{
	AUTO_FREE char *before = changelog_find_version(machine);
	int order = strverscmp(CMONHA_VERSION, before);

	if (!*before || order == 0)
		text_addf(reason, "version " CMONHA_VERSION " was installed");
	else
		text_addf(reason, "the package was %s from %s to " CMONHA_VERSION,
		    order > 0 ? "upgraded" : "downgraded", before);
	return *before && order != 0;
}

static int
run(const struct machine *machine, const struct trigger *trigger)
{
	struct apply_request request = trigger->request;
	AUTO(text) reason = {0};
	int status;

	if (!trigger->reason)
		request.is_other_version = describe_installation(machine, &reason);
	request.trigger = trigger->reason ? trigger->reason : reason.data;
	log_info("%s, because %s",
	    request.source == APPLY_APPLIED ? "generating the files again"
					    : "applying " CLUSTER_FILE,
	    request.trigger);
	request.inputs.root = machine->root;
	request.files_only = trigger->policy && machine_policy_forbids(trigger->policy);
	status = apply_run(&request);
	if (status)
		report_failure(trigger, status);
	return status;
}

int
trigger_fire(const struct machine *machine, enum event event)
{
	FOR_EACH_OF (trigger, triggers)
		if (trigger->event == event &&
		    (!trigger->holds || trigger->holds(machine)))
			return run(machine, trigger);
	return 0;
}
