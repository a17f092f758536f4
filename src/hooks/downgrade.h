/*
 * An earlier version is about to take the place of this one: what it knows nothing of,
 * and so would never end, is ended here. All return an exit status.
 */
#ifndef CMONHA_HOOKS_DOWNGRADE_H
#define CMONHA_HOOKS_DOWNGRADE_H

#include "deploy/machine.h"

/* Before 0.3.0: each web UI uses its own controller. */
int downgrade_before_follow(const struct machine *machine);

/* Before 0.5.0: plain files in place of links. */
int downgrade_before_generations(const struct machine *machine);

/* Before 0.9.0: cluster files without capitals in keys, and without quoted values. */
int downgrade_before_quotes(const struct machine *machine);

#endif
