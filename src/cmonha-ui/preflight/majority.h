/* Warns of two controllers that need each other for a majority. */
#ifndef CMONHA_PREFLIGHT_MAJORITY_H
#define CMONHA_PREFLIGHT_MAJORITY_H

#include "base/network.h"
#include "deploy/machine.h"

/*
 * A pool needs no majority. The cluster file does not name the mode, so a node asks the
 * controllers, and any other host warns.
 */
void majority_check(const struct machine *machine, const struct cluster *cluster,
    const struct local_addresses *addresses, struct problems *problems);

#endif
