/* Makes the services follow a switch of generations, in either direction. */
#ifndef CMONHA_APPLY_ACTIVATION_H
#define CMONHA_APPLY_ACTIVATION_H

#include "apply/scope.h"
#include "plan/plan.h"
#include "deploy/machine.h"

struct activation {
	const struct machine *machine;
	struct scope *scope;
	const struct plan *plan; /* the new files; verified only if it has `self` */
	/*
	 * A rollback handles only the changed services, and continues after a failure.
	 */
	bool back;
	int check_port; /* before the switch; 0: not known */
	bool changed[SERVICES], unit_changed[SERVICES], units;
	pid_t before[SERVICES]; /* the processes that must be replaced */
};

/* Marks the services whose planned files differ from those that they may be using. */
void activation_compare(struct activation *activation, const struct plan *used);

/* Adds the services that run something else although their files are as planned. */
void activation_compare_running(struct activation *activation);

/*
 * Stops, starts, reloads and verifies the services, and ends by comparing what they
 * have loaded with the files. Returns 0, or -1 after logging an error.
 */
int activation_run(const struct activation *activation);

#endif
