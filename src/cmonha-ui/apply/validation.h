/*
 * Lets HAProxy, keepalived and nft test new files before these are installed, and
 * passes on to the administrator what they say.
 */
#ifndef CMONHA_APPLY_VALIDATION_H
#define CMONHA_APPLY_VALIDATION_H

#include "deploy/machine.h"
#include "plan/plan.h"

/*
 * Tests the files of `plan` that differ from `installed`, which are in the directory
 * under their short names. Returns 0, or -1 after logging an error.
 */
int validation_run(const struct machine *machine, const char *directory,
    const struct plan *installed, const struct plan *plan);

#endif
