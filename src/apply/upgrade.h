/*
 * The upgrade of the package on a node that may be in maintenance: for which node the
 * files were applied, what its cluster file meant to that version, and a plan that
 * leaves alone what does not run.
 */
#ifndef CMONHA_APPLY_UPGRADE_H
#define CMONHA_APPLY_UPGRADE_H

#include "apply/machine.h"
#include "plan/plan.h"

/*
 * The name of the node that the files of this machine were applied for: from NODE_FILE,
 * or, after version 0.1.0, from the files themselves. NULL if it is unknown. Allocated;
 * the caller frees it.
 */
char *upgrade_applied_node(const struct machine *machine);

/* Reads the applied file, and returns that node of it; NULL if there is none. */
const struct node *
upgrade_read_self(const struct machine *machine, struct cluster *applied);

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

/* For a downgrade: plain files in place of links. 0, or -1 after a message. */
int upgrade_leave_generations(const struct machine *machine);

#endif
