#include "hooks/package_hooks.h"

#include "apply/outdated.h"
#include "apply/trigger.h"
#include "host/inspection_report.h"
#include "plan/plan.h"
#include "programs/xinetd.h"
#include "deploy/service.h"

static void
run_installed_programs(const struct machine *machine)
{
	if (machine->services && !machine_policy_forbids("restart") &&
	    outdated_replace(machine) != 0)
		log_warnx(
		    "some services do not run the installed version yet; see: cmonha-ui status");
}

int
hook_installed(const struct machine *machine)
{
	bool has_file = machine_has(machine, CLUSTER_FILE);
	bool is_first = has_file && machine_has(machine, SETUP_PENDING_FILE);

	if (machine->services)
		service_reload_units();
	trigger_fire(machine, EVENT_INSTALLED);
	if (is_first) {
		if (machine_has(machine, SETUP_PENDING_FILE) && machine->services &&
		    !machine_policy_forbids("start"))
			service_queue_unit(UNIT_SETUP);
	} else if (has_file || machine_has(machine, CLUSTER_FILE_APPLIED)) {
		/* dpkg calls no trigger for what it upgraded before this package. */
		run_installed_programs(machine);
	} else {
		machine_remove(machine, SETUP_PENDING_FILE);
		log_info(
		    "nothing is configured yet. To configure this node, create " CLUSTER_FILE
		    " (see cmonha-ui init) and run: cmonha-ui apply");
	}
	return 0;
}

int
hook_reconfigured(const struct machine *machine)
{
	log_info("wrote " CLUSTER_FILE
		 "; run \"cmonha-ui apply --cluster\" to apply it to all nodes");
	trigger_fire(machine, EVENT_RECONFIGURED);
	return 0;
}

int
hook_triggered(const struct machine *machine)
{
	bool lacks_xinetd = xinetd_is_installed(machine) == 0;

	if (lacks_xinetd)
		machine_remove(machine, XINETD_STOPPED_FILE);
	trigger_fire(machine, EVENT_PROGRAMS_CHANGED);
	if (lacks_xinetd && machine_has(machine, XINETD_FILE))
		log_warnx("xinetd is not installed, so the check is not served; see: "
			  "cmonha-ui status");
	run_installed_programs(machine);
	inspection_request(machine->root);
	return 0;
}
