/*
 * What it means that the package was installed, upgraded or triggered, or that the
 * answers to its questions were changed: decided here for both packages, whose scripts
 * only say which of them it is. A mistake in the cluster file is reported, and never
 * leaves the package half installed.
 */
#ifndef CMONHA_HOOKS_PACKAGE_HOOKS_H
#define CMONHA_HOOKS_PACKAGE_HOOKS_H

#include "cli/arguments.h"

/*
 * The events are hooks of the command line, see cmonha-ui(8):
 *
 *	installed        installation, upgrade or reconfiguration, with the new files
 *	triggered        another package has replaced or removed a program
 *	answers          see debconf_print()
 *	answered         see debconf_write()
 *	xinetd-stopping  systemd's socket takes the check over
 *
 * NULL if there is none of that name.
 */
typedef int package_event(const struct arguments *arguments);
package_event *package_find_event(const char *name);

#endif
