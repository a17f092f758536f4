/*
 * Converts between the cluster file and the answers to debconf's questions. A file with
 * settings that are not asked for is never replaced.
 */
#ifndef CMONHA_CLI_DEBCONF_H
#define CMONHA_CLI_DEBCONF_H

#include "cli/arguments.h"

/* Returns whether dpkg-reconfigure(8) runs, on a node that has had its first apply. */
bool debconf_is_reconfiguring(void);

/*
 * Prints lines "QUESTION ANSWER". Returns EX_CONFIG if they would not cover the whole
 * file.
 */
int debconf_print(const struct machine *machine);

/*
 * Writes a missing cluster file from the words VIP NODES FORWARD SERVICES-LINE. During
 * a reconfiguration it writes the file's successor instead. Logs an error and returns
 * nonzero if the questions must be asked again.
 */
int debconf_write(const struct arguments *arguments);

/*
 * Replaces the cluster file by its successor if their settings differ. Returns whether
 * it did.
 */
bool debconf_replace_file(void);

#endif
