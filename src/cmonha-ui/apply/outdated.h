/*
 * HAProxy and keepalived as they run in the units of this package, against what is
 * installed now: the distribution's packages restart only its own units.
 */
#ifndef CMONHA_APPLY_OUTDATED_H
#define CMONHA_APPLY_OUTDATED_H

#include "plan/plan.h"
#include "deploy/machine.h"

/*
 * Makes them run what is installed: each HAProxy is reloaded, the watcher restarted,
 * and keepalived too if this node is a standby whose turn comes (restart_turn.h).
 * Otherwise that restart stays pending. What does not run is not started. Returns an
 * exit status, which is 0 with a pending restart too.
 */
int outdated_replace(const struct machine *machine);

/* Carries out a pending restart of keepalived if this node's turn has come. */
void outdated_resume(const struct machine *machine);

#endif
