/*
 * Starts every apply that no administrator has requested. A hook reports an event; the
 * first row of trigger.c whose condition holds logs its reason and runs its request.
 */
#ifndef CMONHA_APPLY_TRIGGER_H
#define CMONHA_APPLY_TRIGGER_H

#include "deploy/machine.h"

enum event {
	EVENT_INSTALLED,        /* the package was installed or upgraded */
	EVENT_RECONFIGURED,     /* debconf has replaced the cluster file */
	EVENT_PROGRAMS_CHANGED, /* another package has replaced or removed a program */
	EVENT_SETUP,            /* UNIT_SETUP runs */
	EVENT_REFRESH,          /* UNIT_REFRESH runs */
	EVENT_XINETD_STOPPING,  /* UNIT_XINETD_GUARD stops */
};

/* Returns the exit status of the apply, or 0 if no condition holds. */
int trigger_fire(const struct machine *machine, enum event event);

#endif
