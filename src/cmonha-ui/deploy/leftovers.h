/*
 * Deletes the files that killed runs have staged. Such a file may hold a private key,
 * and its target may never be written again.
 */
#ifndef CMONHA_DEPLOY_LEFTOVERS_H
#define CMONHA_DEPLOY_LEFTOVERS_H

#include "deploy/machine.h"

/* `apply --cluster` tests the files that it has sent here; see remote/dry_run.h. */
#define STAGED RUNTIME_DIRECTORY "/staged"
/*
 * `apply --cluster` holds this lock while it runs. It is separate from the machine's
 * lock, which automatic applies need during that time.
 */
#define CLUSTER_LOCK RUNTIME_DIRECTORY "/cluster.lock"

/*
 * Deletes the leftovers in cmonha-ui's directories, and beside the cluster's
 * certificate. Files that a running command is writing are kept. A failure is reported,
 * and stops nothing.
 */
void leftovers_discard(const struct machine *machine, const struct cluster *cluster);

#endif
