/*
 * cmonha-ui: from one cluster file to this node's HAProxy, keepalived and check.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/process.h"
#include "base/waiting.h"
#include "cli/cluster_status.h"
#include "cli/command.h"

/*
 * The messages of a failed command may end with what it has undone, or with advice,
 * which reads like a success. As an exit handler this also follows log_fatal().
 */
static void
end_with_failure(int status, void *name)
{
	if (status == 0)
		return;
	fflush(stdout);
	log_warnx("%s has failed; the reason is above", (const char *)name);
}

int
main(int argc, char **argv)
{
	static char help[] = "help";
	char *no_words[] = {help, NULL};
	char **words = argc > 1 ? argv + 1 : no_words;
	const char *name = words[0];
	const struct command *command;
	struct arguments arguments;
	int status;

	process_prepare();
	process_limit_output(PROCESS_LARGE_LIMIT);
	log_to_stderr("cmonha-ui");
	if (streq(name, "--help") || streq(name, "-h"))
		name = help;
	else if (streq(name, "--version") || streq(name, "-V"))
		name = "version";
	command = command_find(name);
	if (!command || command->run == command_status)
		cluster_status_guard_plugin(words);
	if (!command)
		return command_refuse("unknown command", name);
	status = arguments_parse(command, argc > 1 ? argc - 1 : 1, words, &arguments);
	if (command_changes(command, &arguments))
		on_exit(end_with_failure, words[0]);
	if (command_is_public(command) && !arguments.json && !arguments.monitoring)
		waiting_enable();
	if (status == 0 && arguments.help)
		help_print_command(command);
	else if (status == 0)
		status = command->run(&arguments);
	return status;
}
