/*
 * The cluster file as the answers to debconf's questions, in both directions. A file
 * with settings that are not asked for is never replaced.
 */
#ifndef CMONHA_CLI_DEBCONF_H
#define CMONHA_CLI_DEBCONF_H

#include "cli/arguments.h"

/* Whether dpkg-reconfigure(8) runs, on a node that has had its first apply. */
bool debconf_is_reconfiguring(void);

/* Prints lines "QUESTION ANSWER". EX_CONFIG if they would not be the whole file. */
int debconf_print(const struct machine *machine);

/*
 * Makes a missing cluster file from the words VIP NODES FORWARD SERVICES-LINE, or at a
 * reconfiguration its successor. Not 0, after a message, if they are to be asked again.
 */
int debconf_write(const struct arguments *arguments);

/* Whether a successor has other settings, and has now replaced the cluster file. */
bool debconf_replace_file(void);

#endif
