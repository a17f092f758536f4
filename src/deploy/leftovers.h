/*
 * What runs that were killed have staged. It may hold a private key, and no later run
 * need ever write that target again.
 */
#ifndef CMONHA_DEPLOY_LEFTOVERS_H
#define CMONHA_DEPLOY_LEFTOVERS_H

#include "deploy/machine.h"

/* Where `apply --cluster` tries the files that it has brought: fleet/dry_run.h. */
#define STAGED RUNTIME_DIRECTORY "/staged"
/* Held meanwhile. Not the machine's lock, which automatic applies need in that time. */
#define CLUSTER_LOCK RUNTIME_DIRECTORY "/cluster.lock"

/*
 * Deletes them in cmonha-ui's directories, and beside the cluster's certificate. What a
 * running command is writing stays. A failure is reported, and stops nothing.
 */
void leftovers_discard(const struct machine *machine, const struct cluster *cluster);

#endif
