#include <limits.h>
#include <stdio.h>
#include <sysexits.h>

#include "apply/context.h"
#include "apply/generation.h"
#include "apply/history.h"
#include "base/file.h"
#include "base/value.h"
#include "cli/command.h"

#define NOT_GIVEN (-1)
#define SEE_LIST  "see \"cmonha-ui rollback --list\""

static int
print_list(const struct machine *machine)
{
	int current = generation_number(machine, CURRENT_LINK, 0);
	AUTO(text) line = {0};

	if (current < 0)
		return EX_UNAVAILABLE;
	if (current == 0) {
		log_info(
		    "there are no generations yet: each apply that changes something makes one");
		return 0;
	}
	printf("NUMBER  " HISTORY_COLUMNS "\n", "APPLIED", "VERSION", "CHANGE");
	for (int number = current; number > current - GENERATIONS_KEPT; number--) {
		text_clear(&line);
		if (history_describe(machine, number, &line))
			printf("%c%5d  %s\n", number == current ? '*' : ' ', number,
			    line.data);
	}
	return 0;
}

/*
 * The generation `wanted`, or else the latest with another cluster file than the one in
 * force: an upgrade makes one with the same. -1 after a message.
 */
static int
choose(const struct machine *machine, int wanted)
{
	int current = generation_number(machine, CURRENT_LINK, 0), found = -1;
	AUTO(text) applied = {0}, file = {0};

	history_cluster_file(machine, current, &applied);
	for (int number = current; found < 0 && number > current - GENERATIONS_KEPT;
	     number--) {
		text_clear(&file);
		if (history_cluster_file(machine, number, &file) &&
		    (wanted == NOT_GIVEN ? !text_equal(&file, &applied)
					 : number == wanted))
			found = number;
	}
	if (found < 0 && wanted == NOT_GIVEN)
		log_warnx("no earlier generation has another cluster file; " SEE_LIST);
	else if (found < 0)
		log_warnx("there is no generation %d; " SEE_LIST, wanted);
	return found;
}

/* With the lock held. `arguments` are the context's. */
static int
roll_back(struct context *context, struct arguments *arguments, int wanted)
{
	const struct machine *machine = &context->machine;
	int number = choose(machine, wanted), status = EX_UNAVAILABLE;
	const char *directory = GENERATION_DIRECTORY(machine, number);
	AUTO_FREE char *node = NULL;

	if (number >= 0 && !machine_has_links_out_of(machine, directory)) {
		node = file_read_line(directory, "/node", NAME_LENGTH + 1);
		arguments->node = node;
		context_use_generation(context, directory);
		status = context_find_self(context);
	}
	if (status == 0)
		status = context_apply(context, machine->services && !arguments->force);
	if (status == 0) {
		printf("the cluster file of generation %d is in force on this node\n",
		    number);
		context_report_edit(context);
	}
	arguments->node = NULL;
	return status;
}

int
command_rollback(const struct arguments *arguments)
{
	struct arguments own = *arguments;
	AUTO_CONTEXT *context = NULL;
	int64_t wanted = NOT_GIVEN;
	int status;

	if (own.list && (own.words.count || own.force))
		return usage_error("rollback", "--list excludes NUMBER and --force");
	if (own.words.count && value_number(own.words.at[0], 0, INT_MAX, &wanted))
		return usage_error("rollback",
		    "\"%s\" is not the number of a generation; " SEE_LIST,
		    own.words.at[0]);
	context = context_follow(&own);
	if (own.list)
		return print_list(&context->machine);
	status = context_require_root(context, "rollback");
	if (status == 0)
		status = context_recover(context);
	if (status == 0)
		status = roll_back(context, &own, (int)wanted);
	return status;
}
