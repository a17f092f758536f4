/*
 * Brings back a health check that hangs, or whose xinetd was killed. Every web UI that
 * follows the leader depends on the leader's check.
 */
#ifndef CMONHA_INSPECT_CHECK_RESTART_H
#define CMONHA_INSPECT_CHECK_RESTART_H

#include "deploy/machine.h"

/*
 * Returns whether the check had to be restarted. A unit that an administrator has
 * stopped stays stopped.
 */
bool check_restart_run(const struct machine *machine);

#endif
