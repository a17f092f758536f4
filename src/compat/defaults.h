/* What an applied cluster file meant to the version that applied it. */
#ifndef CMONHA_COMPAT_DEFAULTS_H
#define CMONHA_COMPAT_DEFAULTS_H

#include "deploy/machine.h"

/*
 * Appends the text of CLUSTER_DEFAULTS for the applied cluster file: as it is, or,
 * after version 0.1.0, made from what that version did, which had no such keys. Nothing
 * if this version's defaults count.
 */
void defaults_find(const struct machine *machine, struct text *defaults);

#endif
