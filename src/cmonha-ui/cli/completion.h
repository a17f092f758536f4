/*
 * Completion for bash, from the tables of commands, options and keys. The function in
 * conf/completion.bash calls it as "cmonha-ui hook complete".
 */
#ifndef CMONHA_CLI_COMPLETION_H
#define CMONHA_CLI_COMPLETION_H

#include "deploy/machine.h"

/* The exit status that asks the shell to complete a file name itself. */
#define COMPLETION_FILE_NAME 1

/*
 * Prints a line for each word that can end the command line in $COMP_LINE. Returns 0
 * or COMPLETION_FILE_NAME.
 */
int completion_print(const struct machine *machine);

#endif
