#include "daemon/unit_command.h"

#include <stddef.h>
#include <sys/param.h>

#include "base/process.h"

/* The pause doubles, because a masked target fails and is logged at every attempt. */
#define FIRST_PAUSE_MS   1000
#define LONGEST_PAUSE_MS 60000

static void
note_failure(struct unit_command *command)
{
	command->pause = MIN(MAX(2 * command->pause, FIRST_PAUSE_MS), LONGEST_PAUSE_MS);
	command->repeat_at = clock_now() + command->pause;
}

/*
 * A start, reload or restart must not cancel a queued job, such as an administrator's
 * stop or the start of the emergency mode.
 */
static void
start_systemctl(struct unit_command *command)
{
	const char *mode =
	    streq(command->unconfirmed, "stop") ? NULL : "--job-mode=fail";

	command->systemctl = process_start(
	    ARGV("systemctl", command->unconfirmed, "--no-block", command->unit, mode));
	if (!command->systemctl)
		note_failure(command);
}

static void
reap_systemctl(struct unit_command *command)
{
	struct process_result result = {0};

	if (!command->systemctl || !process_has_ended(command->systemctl, &result))
		return;
	command->systemctl = 0;
	if (process_succeeded(&result))
		command->unconfirmed = NULL;
	else
		note_failure(command);
}

void
unit_command_run(struct unit_command *command)
{
	reap_systemctl(command);
	if (command->systemctl || !command->verb)
		return;
	command->unconfirmed = command->verb;
	command->verb = NULL;
	command->pause = 0;
	start_systemctl(command);
}

void
unit_command_run_until_done(struct unit_command *command, bool may_start)
{
	unit_command_run(command);
	if (command->systemctl || !command->unconfirmed ||
	    clock_left(command->repeat_at) > 0)
		return;
	if (!may_start && streq(command->unconfirmed, "start"))
		return;
	log_info("\"systemctl %s %s\" has failed: trying again", command->unconfirmed,
	    command->unit);
	start_systemctl(command);
}
