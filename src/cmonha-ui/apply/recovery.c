#include "apply/recovery.h"

#include "apply/activation.h"
#include "apply/changelog.h"
#include "apply/generation.h"
#include "compat/journal.h"
#include "deploy/audit.h"
#include "deploy/managed_file.h"
#include "deploy/systemd.h"
#include "plan/applied.h"
#include "programs/ccmgr.h"

void
recovery_hold_signals(sigset_t *before)
{
	sigset_t held;

	sigemptyset(&held);
	sigaddset(&held, SIGINT);
	sigaddset(&held, SIGTERM);
	sigaddset(&held, SIGHUP);
	sigaddset(&held, SIGPIPE);
	sigprocmask(SIG_BLOCK, &held, before);
}

void
recovery_release_signals(const sigset_t *before)
{
	sigprocmask(SIG_SETMASK, before, NULL);
}

int
recovery_check_port(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);

	return applied->cluster.check_port;
}

bool
recovery_is_due(const struct machine *machine)
{
	return machine_has(machine, PREVIOUS_LINK) ||
	       machine_has(machine, JOURNAL_FILE);
}

bool
recovery_is_interrupted(const struct machine *machine)
{
	/* Asked again: the run may have ended between the first two. */
	return recovery_is_due(machine) && !applied_is_changing(machine->root) &&
	       recovery_is_due(machine);
}

/* Reads the files of the way back into `plan`, and installs them. Their generation. */
static int
restore_files(struct activation *activation, struct plan *plan)
{
	const struct machine *machine = activation->machine;
	int previous = generation_number(machine, PREVIOUS_LINK, GENERATION_INSTALLED);
	bool switched = previous != GENERATION_INSTALLED;
	int number = switched ? previous : generation_number(machine, CURRENT_LINK, 0);
	AUTO(plan) installed = {0}, abandoned = {0};
	AUTO_SECRET certificate = {0};

	if (number < 0 ||
	    generation_read(machine, GENERATION_INSTALLED, &installed) < 0 ||
	    generation_read(machine, number + 1, &abandoned) < 0 ||
	    journal_undo(machine) < 0 || generation_read(machine, previous, plan) < 0)
		return -1;
	for (size_t i = 0; i < plan->file_count; i++) {
		struct plan_file *file = &plan->files[i];

		/* The administrator's file stays as it is now, unless that run made it.
		 */
		file->kept &= file->wanted || !abandoned.files[i].wanted;
		file->wanted &= !(file->kept && installed.files[i].wanted);
	}
	activation_compare(activation, &installed);
	if (!switched)
		return number;
	if (file_read_below(
		machine->root, RECOVERY_CERTIFICATE(number + 1), &certificate) == 0 &&
	    managed_file_store(machine, SERVED_CERTIFICATE, &certificate, 0600) < 0)
		return -1;
	/* An earlier recovery may have ended between files and services. */
	activation_compare(activation, &abandoned);
	return generation_use(machine, number, plan) < 0 ? -1 : number;
}

static int
restore_services(struct activation *activation, struct plan *plan, bool at_start)
{
	const struct machine *machine = activation->machine;
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	struct cluster *cluster = &applied->cluster;

	plan->cluster = cluster;
	plan->self = at_start ? NULL : applied->self;
	/* The change may have been made because the node has lost that address. */
	if (plan->self)
		cluster->nodes[plan->self - cluster->nodes].address = address_loopback;
	for (enum service i = 0; i < SERVICES; i++)
		if (plan->services[i] &&
		    (activation->scope->stopped[i] ||
			(at_start && (i == SERVICE_HAPROXY || systemd_is_inactive(i)))))
			activation->changed[i] = false;
	return activation_run(activation);
}

/* /var may be new, after a restore of /etc alone: the generation has its files. */
static int
derive_state(const struct machine *machine)
{
	int number = generation_number(machine, CURRENT_LINK, 0);
	AUTO(plan) plan = {0};
	int result = number > 0 ? generation_read(machine, number, &plan) : number;

	for (size_t i = 0; i < plan.file_count && result == 0; i++)
		if (plan_is_in(&plan.files[i], STATE_DIRECTORY) &&
		    !machine_has(machine, plan.files[i].target))
			result = managed_file_install(machine, &plan.files[i], false);
	/* This is not left to the apply, because that of an upgrade may be refused. */
	generation_protect_copies(machine, number);
	return result;
}

static enum recovery
recover(const struct machine *machine, struct scope *scope, bool at_start)
{
	AUTO(plan) plan = {0};
	struct activation activation = {
	    .machine = machine, .scope = scope, .plan = &plan, .back = true};
	enum recovery result = RECOVERY_DONE;
	sigset_t before;
	int number;

	/* A journal that was never completed has left its old contents. */
	if (!recovery_is_due(machine))
		return journal_undo(machine) < 0 || derive_state(machine) < 0
			   ? RECOVERY_FAILED
			   : RECOVERY_NONE;
	recovery_hold_signals(&before);
	activation.check_port = at_start ? 0 : recovery_check_port(machine);
	number = restore_files(&activation, &plan);
	if (machine->services && restore_services(&activation, &plan, at_start) < 0) {
		log_warnx(
		    "not all services use the previous files; \"cmonha-ui apply\" tries again");
		result = RECOVERY_INCOMPLETE;
	}
	if (number < 0 || generation_finish(machine, number) < 0) {
		log_warnx("not all files are restored; the next run tries again");
		result = RECOVERY_FAILED;
	}
	/* At a start the leader's unit does that, when its port is open. */
	if (!at_start && result != RECOVERY_FAILED)
		ccmgr_update(machine, false);
	recovery_release_signals(&before);
	return result;
}

/* The interrupted command has logged nothing, so only this line shows its change. */
static enum recovery
recover_and_log(const struct machine *machine, struct scope *scope, bool at_start)
{
	AUTO_FREE struct applied *applied = NULL;
	json_auto_t *settings = NULL;
	AUTO(text) abandoned = {0};
	enum recovery result;
	sigset_t signals;

	file_read_below(machine->root, CLUSTER_FILE_APPLIED, &abandoned);
	recovery_hold_signals(&signals);
	result = recover(machine, scope, at_start);
	if (result > RECOVERY_NONE) {
		applied = applied_read(machine->root);
		settings = changelog_compare_settings(machine, &abandoned);
		audit_log(
		    machine, &(struct audit_entry){.kind = "rollback",
				 .self = applied->self,
				 .trigger = "an apply or a removal was interrupted",
				 .settings = settings});
	}
	recovery_release_signals(&signals);
	return result;
}

enum recovery
recovery_run(const struct machine *machine, struct scope *scope)
{
	return recover_and_log(machine, scope, false);
}

enum recovery
recovery_undo_own(const struct machine *machine, struct scope *scope)
{
	return recover(machine, scope, false);
}

enum recovery
recovery_run_at_start(const struct machine *machine)
{
	enum recovery result;

	systemd_set_jobs(JOBS_QUEUED);
	result = recover_and_log(machine, WHOLE_SCOPE, true);
	systemd_set_jobs(JOBS_AWAITED);
	return result;
}
