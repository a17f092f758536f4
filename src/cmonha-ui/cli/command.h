/*
 * The commands of cmonha-ui: a table in commands.c, and a file for each. A command is
 * glue: it gets its parsed options, calls the layers below, and prints.
 */
#ifndef CMONHA_CLI_COMMAND_H
#define CMONHA_CLI_COMMAND_H

#include "cli/arguments.h"

/* The headings under which the overview lists the commands. */
enum command_group {
	GROUP_SET_UP,
	GROUP_WATCH,
	GROUP_MAINTAIN,
	GROUP_OTHER,
	COMMAND_GROUPS
};

struct command {
	const char *name;
	const char *words; /* the synopsis of its words; "": none */
	size_t words_max;
	const char *summary;
	/* Returns the exit status. */
	int (*run)(const struct arguments *arguments);
	const struct option_row *options; /* ends with a name of NULL */
	enum command_group group;
	/* The answer to a surplus word, which may be meant as a node's name; or NULL.
	 */
	const char *scope;
	bool changes; /* it changes something, unless an option makes it only look */
};

extern const struct command commands[];
extern const size_t command_count;

/* NULL if there is none of that name. */
const struct command *command_find(const char *name);

/* Whether help, completion and suggestions name it. */
bool command_is_public(const struct command *command);

/* Whether the command changes something with these arguments. */
bool command_changes(const struct command *command, const struct arguments *arguments);

/*
 * Reports a name that no command has, after the words `complaint`, and suggests a
 * similar one. Returns EX_USAGE.
 */
int command_refuse(const char *complaint, const char *name);

int command_init(const struct arguments *arguments);
int command_check(const struct arguments *arguments);
int command_render(const struct arguments *arguments);
int command_diff(const struct arguments *arguments);
int command_apply(const struct arguments *arguments);
int command_rollback(const struct arguments *arguments);
int command_status(const struct arguments *arguments);
int command_history(const struct arguments *arguments);
int command_report(const struct arguments *arguments);
int command_verify(const struct arguments *arguments);
int command_retry_s9s(const struct arguments *arguments);
int command_drain(const struct arguments *arguments);
int command_undrain(const struct arguments *arguments);
int command_certificate(const struct arguments *arguments);
int command_pins(const struct arguments *arguments);
int command_targets(const struct arguments *arguments);
int command_remove(const struct arguments *arguments);
int command_hook(const struct arguments *arguments);
int command_help(const struct arguments *arguments);
int command_version(const struct arguments *arguments);

/*
 * Runs "apply --cluster" with the command's options. `generation` is NULL, or that of
 * "rollback --cluster".
 */
int command_apply_to_all(const struct arguments *arguments, const int *generation);

/*
 * Prints to standard error what SELinux and firewalld block on this host, as "check
 * --live" does beyond the tests of an apply. The context needs a plan.
 */
void verify_print_host_security(const struct context *context);

/* Prints the help of one command. */
void help_print_command(const struct command *command);

/*
 * Prints the message and the synopsis of the command (NULL: how to list them) to
 * standard error. Returns EX_USAGE.
 */
int usage_error(const char *command, const char *format, ...) PRINTF_LIKE(2, 3);

#endif
