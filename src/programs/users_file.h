/*
 * How users.cfg, with the hashes of the passwords, reaches HAProxy: by a second -f in
 * its unit. That names a copy in /run, which is empty where there is no users.cfg,
 * since HAProxy refuses a missing file.
 */
#ifndef CMONHA_PROGRAMS_USERS_FILE_H
#define CMONHA_PROGRAMS_USERS_FILE_H

#include "system/machine.h"

/*
 * Whether the users can be kept out of haproxy.cfg. A reload keeps the command line, so
 * not while a HAProxy of an earlier version runs, nor if a drop-in replaces that line.
 */
bool users_file_is_read(const struct machine *machine);

/* Hooks: the copy is made, or emptied for a downgrade. They return an exit status. */
int users_file_publish(const struct machine *machine);
int users_file_withdraw(const struct machine *machine);

#endif
