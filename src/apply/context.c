#include "apply/context.h"

#include <stdlib.h>
#include <sysexits.h>
#include <unistd.h>

#include "apply/peers.h"
#include "apply/recovery.h"
#include "apply/transaction.h"
#include "apply/upgrade.h"
#include "base/file.h"
#include "cli/others.h"
#include "plan/applied.h"
#include "preflight/preflight.h"
#include "programs/users_file.h"
#include "system/service.h"

struct context *
context_create(const struct arguments *arguments)
{
	struct context *context = allocate(sizeof(*context));

	context->arguments = arguments;
	context->lock = -1;
	context->machine = machine_at(arguments->root);
	if (machine_has_links_out(&context->machine))
		exit(EX_UNAVAILABLE);
	context->file =
	    copy_string(arguments->config ? arguments->config
					  : BELOW(context->machine.root, CLUSTER_FILE));
	return context;
}

struct context *
context_follow(const struct arguments *arguments)
{
	struct context *context = context_create(arguments);

	context->follows = true;
	return context;
}

void
context_use_generation(struct context *context, const char *directory)
{
	free(context->file);
	context->file = format_string("%s/cluster.conf", directory);
	context->defaults_file = format_string("%s/defaults.conf", directory);
}

void
context_free(struct context *context)
{
	plan_free(&context->plan);
	facts_free(&context->facts);
	text_free(&context->source);
	text_free(&context->defaults);
	free(context->file);
	free(context->defaults_file);
	close_descriptor(&context->lock);
	free(context);
}

void
context_release(struct context **context)
{
	if (*context)
		context_free(*context);
}

int
context_require_root(const struct context *context, const char *command)
{
	if (*context->machine.root || geteuid() == 0)
		return 0;
	log_warnx("%s must be run as root", command);
	return EX_NOPERM;
}

int
context_lock(struct context *context)
{
	return machine_require_lock(&context->machine, LOCK_WAIT_MS, &context->lock);
}

int
context_read(struct context *context)
{
	bool applied = context->defaults_file ||
		       cluster_is_applied(context->machine.root, context->file);
	struct problems problems = {.in_force = applied && context->follows};
	int result;

	text_free(&context->source);
	text_clear(&context->defaults);
	if (context->defaults_file)
		file_read(context->defaults_file, FILE_LIMIT, &context->defaults);
	else if (applied)
		upgrade_find_defaults(&context->machine, &context->defaults);
	result = cluster_load(context->file, &context->defaults, &context->source,
	    &context->cluster, &problems);
	if (result == 0 && context->report)
		problems_append(context->report, &problems);
	problems_print(&problems);
	if (result < 0) {
		if (recovery_is_interrupted(&context->machine))
			log_warnx(RECOVERY_INTERRUPTED);
		return EX_CONFIG;
	}
	return network_local_addresses(&context->addresses) < 0 ? EX_OSERR : 0;
}

bool
context_has_node_address(const struct context *context)
{
	FOR_EACH_NODE (node, &context->cluster)
		if (network_find(&context->addresses, &node->address))
			return true;
	return false;
}

/* Whether the applied file has this host as a node, and the one that was read has not.
 */
static bool
has_left(const struct context *context)
{
	AUTO_FREE struct applied *applied = applied_read(context->machine.root);
	const char *reason;

	return cluster_find_self(
		   &applied->cluster, NULL, &context->addresses, &reason) &&
	       !context_has_node_address(context);
}

int
context_find_self(struct context *context)
{
	const char *reason;
	int status = context_read(context);

	if (status)
		return status;
	context->self = cluster_find_self(
	    &context->cluster, context->arguments->node, &context->addresses, &reason);
	if (context->self)
		return 0;
	if (has_left(context))
		reason = "no node has an address of this host any more, and the file "
			 "before is still in force; to take it out of the cluster, "
			 "run \"cmonha-ui remove\"";
	log_warnx("%s: %s", context->file, reason);
	return EX_CONFIG;
}

/* `report`: where the errors of the file of passwords go; NULL: they are fatal. */
static int
make_plan(struct context *context, const struct node *self, bool applies,
    struct problems *report)
{
	const char *templates = context->arguments->templates;
	struct problems problems = {.file = context->file};
	int result;

	facts_free(&context->facts);
	plan_free(&context->plan);
	result = facts_gather(&context->machine, &context->cluster, self,
	    &context->addresses, applies, &context->facts, &problems);
	if (result == FACTS_PASSWORDS && report) {
		problems_append(report, &problems);
		problems = (struct problems){.file = context->file};
		result = FACTS_DONE;
	}
	context->facts.users_apart = self->roles & NODE_PROXY && !context->prints &&
				     users_file_is_read(&context->machine);
	if (applies && context->machine.services)
		peers_find_rollout(&context->machine, &context->cluster, self,
		    &context->facts.rollout);
	context->facts.defaults = &context->defaults;
	if (templates) {
		context->facts.templates_given = copy_string(templates);
		if (!plan_has_templates(templates)) {
			problem_error(&problems, WHOLE_FILE,
			    "--templates: there is no template in %s", templates);
			result = FACTS_FAILED;
		}
	}
	if (result == 0)
		result = plan_make(&context->cluster, &context->source, &context->facts,
		    &context->plan, &problems);
	problems_print(&problems);
	return result < 0 ? EX_CONFIG : 0;
}

int
context_plan(struct context *context, const struct node *self, bool applies)
{
	return make_plan(context, self, applies, NULL);
}

int
context_plan_report(
    struct context *context, const struct node *self, struct problems *problems)
{
	context->machine.keep_server = true;
	return make_plan(context, self, false, problems);
}

int
context_preflight(const struct context *context)
{
	struct problems problems = {.file = context->file};
	int result = preflight_check(
	    &context->machine, &context->plan, &context->facts, &problems);

	problems_print(&problems);
	return result < 0 ? EX_CONFIG : 0;
}

void
context_report_edit(const struct context *context)
{
	const char *path = BELOW(context->machine.root, CLUSTER_FILE);
	AUTO(text) edited = {0};

	if (file_read(path, FILE_LIMIT, &edited) < 0)
		log_warn("%s: cannot read; the applied copy of it stays in use", path);
	else if (!text_equal(&edited, &context->source))
		log_info(
		    "%s differs from the applied file, which stays in use; "
		    "\"cmonha-ui diff\" shows what \"cmonha-ui apply\" would change",
		    path);
}

/* A command that was copied from another node's terminal has that node's name. */
static int
require_address(const struct context *context)
{
	const struct node *self = context->self;

	if (!context->machine.services || context->arguments->upgrade ||
	    network_find(&context->addresses, &self->address))
		return 0;
	log_warnx(
	    "%s: this host does not have the address of node %s, %s; nothing was changed. Run the command on that node%s",
	    context->file, self->name, ADDRESS_TEXT(&self->address),
	    context->defaults_file ? "" : ", or leave out --node");
	return EX_CONFIG;
}

int
context_apply(struct context *context, bool preflight)
{
	bool advises = context->machine.services && !context->arguments->upgrade;
	int status = require_address(context);
	enum apply_result result;

	if (status == 0)
		status = context_plan(context, context->self, true);
	if (status == 0 && preflight)
		status = context_preflight(context);
	if (status == 0 && context->arguments->upgrade)
		upgrade_limit(&context->machine, &context->plan);
	if (status)
		return status;
	if (advises)
		peers_report_leaving(
		    &context->machine, &context->cluster, context->self);
	result = apply_plan(&context->machine, &context->plan);
	if (result != APPLY_DONE)
		return result == APPLY_FAILED ? EX_UNAVAILABLE : EX_SOFTWARE;
	if (context->machine.services && context->plan.services[SERVICE_XINETD])
		service_queue_unit("cmonha-ui-xinetd.service");
	if (context->machine.services && machine_has(&context->machine, ROLLOUT_FILE))
		service_queue_unit("cmonha-ui-stragglers.service");
	if (advises)
		peers_report_behind(&context->cluster, &context->facts.rollout);
	return 0;
}

int
context_recover(struct context *context)
{
	struct machine *machine = &context->machine;
	int status = context_lock(context);
	enum recovery recovery;

	if (status)
		return status;
	if (context->arguments->upgrade && machine->services)
		machine->left_alone = upgrade_inactive(machine);
	recovery = recovery_run(machine);
	if (recovery == RECOVERY_FAILED)
		return EX_UNAVAILABLE;
	if (recovery > RECOVERY_NONE)
		log_info("rolled back an interrupted run");
	return 0;
}
