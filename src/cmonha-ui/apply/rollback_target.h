/*
 * Chooses the generation whose cluster file a rollback applies. A rollback keeps the
 * present templates and passwords, so it cannot undo a change of those.
 */
#ifndef CMONHA_APPLY_ROLLBACK_TARGET_H
#define CMONHA_APPLY_ROLLBACK_TARGET_H

#include "deploy/machine.h"

/* This stands for the generation before the administrator's last change. */
#define ROLLBACK_LATEST   (-1)
#define ROLLBACK_SEE_LIST "see \"cmonha-ui rollback --list\""

/*
 * Returns the generation `wanted`, or -1 after logging an error. With ROLLBACK_LATEST
 * it logs which part of the last change will stay.
 */
int rollback_target_choose(const struct machine *machine, int wanted);

/*
 * Does the same for a rollback of all nodes. After a rollback of this node alone,
 * ROLLBACK_LATEST is the generation in force. Otherwise it is refused if the
 * administrator may mean something else than the last change of the cluster file.
 */
int rollback_target_choose_for_all(const struct machine *machine, int wanted);

#endif
