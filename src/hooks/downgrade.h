/*
 * An earlier version is about to take the place of this one: what it knows nothing of,
 * and so would never end, is ended here. All return an exit status.
 */
#ifndef CMONHA_HOOKS_DOWNGRADE_H
#define CMONHA_HOOKS_DOWNGRADE_H

#include "deploy/machine.h"

/* Versions before 0.3.0 need each web UI to use its own controller. */
int downgrade_before_follow(const struct machine *machine);

/* Versions before 0.5.0 need plain files in place of links. */
int downgrade_before_generations(const struct machine *machine);

/* Before 0.9.0: cluster files without capitals in keys, and without quoted values. */
int downgrade_before_quotes(const struct machine *machine);

#endif
