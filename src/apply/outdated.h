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
 * and keepalived too unless this node has a virtual IP that no other would take. What
 * does not run is not started. Returns an exit status: 0 too if keepalived was left
 * alone, after a message; else after a message.
 */
int outdated_replace(const struct machine *machine);

#endif
