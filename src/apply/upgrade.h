/*
 * The upgrade of the package on a node that may be in maintenance: what its cluster
 * file meant to the version that applied it, and a plan that leaves alone what does not
 * run.
 */
#ifndef CMONHA_APPLY_UPGRADE_H
#define CMONHA_APPLY_UPGRADE_H

#include "plan/plan.h"
#include "system/machine.h"

/*
 * Appends the text of CLUSTER_DEFAULTS for the applied cluster file: as it is, or,
 * after version 0.1.0, made from what that version did, which had no such keys. Nothing
 * if this version's defaults count.
 */
void upgrade_find_defaults(const struct machine *machine, struct text *defaults);

/*
 * The services that are not active, as bits of enum service, after the jobs that
 * systemd has begun for them.
 */
unsigned upgrade_inactive(const struct machine *machine);

/*
 * Changes the plan so that apply_plan() neither starts, enables, reloads nor verifies a
 * service of machine->left_alone; its files are still written. The check is an
 * exception when it moves between xinetd and systemd: the one follows the other, and is
 * no longer left alone.
 */
void upgrade_limit(struct machine *machine, struct plan *plan);

#endif
