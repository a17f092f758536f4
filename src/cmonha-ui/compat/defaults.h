/* Preserves what an applied cluster file meant to the version that applied it. */
#ifndef CMONHA_COMPAT_DEFAULTS_H
#define CMONHA_COMPAT_DEFAULTS_H

#include "deploy/machine.h"

/*
 * Appends the text of CLUSTER_DEFAULTS for the applied cluster file. After an upgrade
 * from version 0.1.0, which had no such keys, the text is generated to match what that
 * version did. Appends nothing if this version's defaults apply.
 */
void defaults_find(const struct machine *machine, struct text *defaults);

#endif
