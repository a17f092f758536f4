#include "hooks/package_hooks.h"

#include <unistd.h>

#include "apply/facts.h"
#include "apply/outdated.h"
#include "base/file.h"
#include "base/process.h"
#include "cli/command.h"
#include "cli/debconf.h"
#include "plan/applied.h"
#include "plan/plan.h"
#include "programs/xinetd.h"
#include "system/machine.h"
#include "system/service.h"

#define START_MS    5000
#define POLICY      "/usr/sbin/policy-rc.d"
#define NOT_APPLIED "not applied; fix " CLUSTER_FILE " and run: cmonha-ui apply"
#define NOT_UPGRADED                                                                   \
	"not upgraded, the applied files stay in use; see the message above, then "    \
	"run: cmonha-ui apply"

/* Debian's way to say that packages start nothing; see invoke-rc.d(8). */
static bool
policy_forbids(const char *action)
{
	if (access(POLICY, X_OK) < 0)
		return false;
	FOR_EACH_WORD (service, "cmonha-ui-haproxy cmonha-ui-keepalived", " ") {
		/* By env(1), which also runs the common "exit 101" without a line "#!".
		 */
		AUTO(process_result) result =
		    process_capture(ARGV("env", POLICY, service, action), START_MS);

		if (result.end == PROCESS_EXITED && result.status == 101)
			return true;
	}
	return false;
}

static void
apply_first(void)
{
	const struct arguments how = {
	    .defer = true, .no_start = policy_forbids("start")};

	if (command_apply(&how) != 0)
		log_warnx(NOT_APPLIED);
	if (file_exists(SETUP_PENDING_FILE) && machine_at(NULL).services &&
	    !how.no_start)
		service_queue_unit("cmonha-ui-setup.service");
}

/* What is applied is rendered again. What was stopped, disabled or removed stays so. */
static void
apply_upgrade(void)
{
	const struct arguments how = {
	    .upgrade = true, .no_start = policy_forbids("restart")};

	if (command_apply(&how) != 0)
		log_warnx(NOT_UPGRADED);
}

static void
run_installed_programs(void)
{
	const struct machine machine = machine_at(NULL);

	if (machine.services && !policy_forbids("restart") &&
	    outdated_replace(&machine) != 0)
		log_warnx("not all services run what is installed; see: cmonha-ui "
			  "status");
}

static void
apply_answers(void)
{
	const struct arguments how = {0};

	log_info("wrote " CLUSTER_FILE
		 "; copy it to every node and run \"cmonha-ui apply\" there");
	if (command_apply(&how) != 0)
		log_warnx(NOT_APPLIED);
}

static int
installed(const struct arguments *arguments)
{
	bool configured = file_exists(CLUSTER_FILE);

	(void)arguments;
	if (machine_at(NULL).services)
		service_reload_units();
	if (debconf_are_reconfigured()) {
		if (debconf_replace_file())
			apply_answers();
	} else if (configured && file_exists(SETUP_PENDING_FILE)) {
		apply_first();
	} else if (configured || file_exists(CLUSTER_FILE_APPLIED)) {
		apply_upgrade();
		/* dpkg calls no trigger for what it upgraded before this package. */
		run_installed_programs();
	} else {
		file_remove(SETUP_PENDING_FILE);
		log_info(
		    "nothing is configured yet. To configure this node, create " CLUSTER_FILE
		    " (see cmonha-ui init) and run: cmonha-ui apply");
	}
	return 0;
}

/* Whoever removes xinetd (autoremove, a hardening role) does not think of the check. */
static int
triggered(const struct arguments *arguments)
{
	const struct machine machine = machine_at(NULL);
	bool has_xinetd = file_exists("/usr/sbin/xinetd");

	(void)arguments;
	if (!has_xinetd)
		machine_remove(&machine, XINETD_STOPPED_FILE);
	if (!has_xinetd && file_exists(XINETD_FILE)) {
		apply_upgrade();
		if (file_exists(XINETD_FILE))
			log_warnx("xinetd is not installed, so the check is not "
				  "served; see: cmonha-ui status");
	} else if (facts_keepalived_differs(&machine)) {
		apply_upgrade();
	}
	run_installed_programs();
	return 0;
}

/* Its unit is also stopped with cmonha-ui.target, and when the host shuts down. */
static int
xinetd_stopping(const struct arguments *arguments)
{
	const struct arguments how = {.upgrade = true, .xinetd_stops = true};
	const struct machine machine = machine_at(NULL);
	AUTO_FREE struct applied *applied = applied_read("");
	bool may_change = applied->cluster.node_count &&
			  applied->cluster.server == SERVER_AUTO &&
			  file_exists(XINETD_FILE);

	(void)arguments;
	if (!may_change || !service_has_job(service_unit(SERVICE_XINETD)) ||
	    service_has_job("shutdown.target") || machine_is_locked(&machine))
		return 0;
	log_info("xinetd stops: systemd's socket serves the check from now on");
	file_replace(XINETD_STOPPED_FILE, &(struct text){0}, 0644);
	service_set_jobs(JOBS_UNORDERED);
	return command_apply(&how);
}

package_event *
package_find_event(const char *name)
{
	static const struct {
		const char *name;
		package_event *event;
	} events[] = {
	    {"installed", installed},
	    {"triggered", triggered},
	    {"xinetd-stopping", xinetd_stopping},
	    {"answers", debconf_print},
	    {"answered", debconf_write},
	};

	for (size_t i = 0; i < COUNT_OF(events); i++)
		if (streq(events[i].name, name))
			return events[i].event;
	return NULL;
}
