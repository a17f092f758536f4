#include <ctype.h>
#include <stdio.h>
#include <sys/param.h>

#include "cli/command.h"
#include "cluster/keys.h"

static void
print_overview(void)
{
	static const char *const headings[COMMAND_GROUPS] = {[GROUP_SET_UP] = "Set up",
	    [GROUP_WATCH] = "Watch",
	    [GROUP_MAINTAIN] = "Maintain",
	    [GROUP_OTHER] = "Other commands"};
	int width = 0;

	FOR_EACH (command, commands, command_count)
		width = MAX(width, (int)strlen(command->name));
	puts("cmonha-ui: one virtual IP that always shows the ClusterControl leader's "
	     "data\n");
	puts("usage: cmonha-ui COMMAND …");
	for (enum command_group group = 0; group < COMMAND_GROUPS; group++) {
		printf("\n%s:\n", headings[group]);
		FOR_EACH (command, commands, command_count)
			if (command->group == group && command_is_public(command))
				printf("  %-*s  %s\n", width, command->name,
				    command->summary);
	}
	puts(
	    "\nIf something is wrong, begin with \"cmonha-ui status --cluster\".\n"
	    "\"cmonha-ui help COMMAND\" describes the options of a command.\n"
	    "\"cmonha-ui help config\" describes the settings of " CLUSTER_FILE ".\n"
	    "See also cmonha-ui(8).\n\n"
	    "A first setup: install the package on all nodes, then run this on one of them:\n"
	    "    sudo cmonha-ui init --vip 10.0.0.200 --certificate auto \\\n"
	    "        --node cc1=10.0.0.101 --node cc2=10.0.0.102 --node cc3=10.0.0.103\n"
	    "    cmonha-ui apply --cluster\n"
	    "    sudo cmonha-ui verify");
}

static void
print_config(void)
{
	AUTO(text) text = {0};

	text_addf(&text,
	    "The cluster file, " CLUSTER_FILE ", is the same on all nodes.\n"
	    "Durations are written as 250ms, 2s or 1m30s. A # begins a comment.\n\n");
	keys_explain(&text);
	fputs(text_string(&text), stdout);
}

void
help_print_command(const struct command *command)
{
	AUTO(text) text = {0};

	arguments_synopsis(command, &text);
	text_addf(&text, "\n%c%s. See cmonha-ui(8).\n\n", toupper(*command->summary),
	    command->summary + 1);
	arguments_explain(command, &text);
	fputs(text_string(&text), stdout);
}

int
command_help(const struct arguments *arguments)
{
	const char *topic = arguments->words.count ? arguments->words.at[0] : NULL;
	const struct command *command = topic ? command_find(topic) : NULL;

	if (!topic)
		print_overview();
	else if (streq(topic, "config"))
		print_config();
	else if (command)
		help_print_command(command);
	else
		return command_refuse("there is no help for", topic);
	return 0;
}

int
command_version(const struct arguments *arguments)
{
	(void)arguments;
	puts("cmonha-ui " CMONHA_VERSION);
	return 0;
}
