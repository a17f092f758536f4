#include "daemon/unit_command.h"

#include <stddef.h>

#include "base/process.h"

void
unit_command_run(struct unit_command *command)
{
	if (command->systemctl && process_is_running(command->systemctl))
		return;
	command->systemctl = command->verb
				 ? process_start(ARGV("systemctl", command->verb,
				       "--no-block", command->unit))
				 : 0;
	command->verb = NULL;
}
