#include "hooks/package_hooks.h"

#include <stdio.h>

#include "apply/context.h"
#include "apply/outdated.h"
#include "apply/transaction.h"
#include "apply/trigger.h"
#include "cluster/login_keys.h"
#include "deploy/systemd.h"
#include "host/inspection_report.h"
#include "plan/applied.h"
#include "plan/plan.h"
#include "plan/template_age.h"
#include "preflight/vrrp_version.h"
#include "programs/xinetd.h"

static void
run_installed_programs(const struct machine *machine)
{
	if (machine->services && !machine_policy_forbids("restart") &&
	    outdated_replace(machine) != 0)
		log_warnx(
		    "some services do not run the installed version yet; see: cmonha-ui status");
}

/* An automatic apply has no preflight, which would give these warnings. */
static void
report_needed_edits(const struct machine *machine)
{
	AUTO_FREE char *node = applied_node(machine->root);
	AUTO_CONTEXT *context =
	    context_observe(&(struct inputs){.root = machine->root, .node = node});
	AUTO(problems) known = {0};
	struct problems needed = {.file = CLUSTER_FILE};

	context->report = &known;
	if (node && context_find_self(context) == 0 &&
	    context_plan_report(context, context->self, &known) == 0) {
		template_age_check(&context->plan, &context->facts, &needed);
		vrrp_version_check(machine, &context->plan, &needed);
	}
	problems_print(&needed);
}

int
hook_next_step(const struct machine *machine)
{
	AUTO_FREE struct cluster *cluster = allocate(sizeof(*cluster));
	AUTO(problems) reported = {.file = CLUSTER_FILE};
	AUTO(text) file = {0}, words = {0}, lines = {0};
	const char *lack;

	if (file_read_below(machine->root, CLUSTER_FILE, &file) < 0 ||
	    cluster_parse(&file, cluster, &reported) < 0)
		return 0;
	lack = login_keys_describe_lack(cluster, true);
	if (lack)
		text_addf(&words, "One step is left: %s. ", lack);
	if (cluster->stats && cluster->node_count > 1)
		text_addf(&words,
		    "Each node makes its own passwords for the cluster page, "
		    "unless you have given it " PASSWORDS_FILE ". ");
	if (!words.length)
		return 0;
	text_addf(&words,
	    "When all nodes have the package, run this on one of them. "
	    "If this node joins a running cluster, choose one of the older nodes.");
	text_add_wrapped(&lines, "", 76, words.data);
	printf("\n%s\n    %s\n\n", lines.data,
	    lack ? login_keys_command() : "cmonha-ui apply --cluster");
	return 0;
}

int
hook_installed(const struct machine *machine)
{
	bool has_file = machine_has(machine, CLUSTER_FILE);
	bool is_first = has_file && machine_has(machine, SETUP_PENDING_FILE);
	int status;

	if (machine->services)
		systemd_reload_units();
	status = trigger_fire(machine, EVENT_INSTALLED);
	if (is_first) {
		if (machine_has(machine, SETUP_PENDING_FILE) && machine->services &&
		    !machine_policy_forbids("start"))
			systemd_queue_unit(UNIT_SETUP);
		if (status == 0)
			hook_next_step(machine);
	} else if (has_file || machine_has(machine, CLUSTER_FILE_APPLIED)) {
		/* dpkg calls no trigger for what it upgraded before this package. */
		run_installed_programs(machine);
		report_needed_edits(machine);
		inspection_request(machine->root);
	} else {
		machine_remove(machine, SETUP_PENDING_FILE);
		log_info(
		    "nothing is configured yet. When all nodes have the package, run "
		    "\"cmonha-ui init --vip ADDRESS --node NAME=ADDRESS,... --certificate "
		    "auto\" and \"cmonha-ui apply --cluster\" on one of them");
	}
	return 0;
}

int
hook_release_port_name(const struct machine *machine)
{
	apply_delete_services_line(machine);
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
