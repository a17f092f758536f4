/*
 * The scripts of both packages call these hooks, and only report what has happened. A
 * mistake in the cluster file is reported, and never leaves the package half installed,
 * so the hooks return 0.
 */
#ifndef CMONHA_HOOKS_PACKAGE_HOOKS_H
#define CMONHA_HOOKS_PACKAGE_HOOKS_H

#include "deploy/machine.h"

/* This runs after an installation or an upgrade, with the new files in place. */
int hook_installed(const struct machine *machine);

/* Prints what is left to do after nodes were installed one by one. */
int hook_next_step(const struct machine *machine);

/* Deletes our line of /etc/services at an uninstallation, if no firewall rule needs it.
 */
int hook_release_port_name(const struct machine *machine);

/* This runs after dpkg-reconfigure(8) has replaced the cluster file. */
int hook_reconfigured(const struct machine *machine);

/* This runs after another package has replaced or removed a program. */
int hook_triggered(const struct machine *machine);

#endif
