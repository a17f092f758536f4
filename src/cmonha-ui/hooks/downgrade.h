/*
 * Prepares for a downgrade by ending whatever the earlier version does not know and so
 * would never end. All functions return an exit status.
 */
#ifndef CMONHA_HOOKS_DOWNGRADE_H
#define CMONHA_HOOKS_DOWNGRADE_H

#include "deploy/machine.h"

/* Versions before 0.3.0 need each web UI to use its own controller. */
int downgrade_before_follow(const struct machine *machine);

/* Versions before 0.5.0 need plain files in place of links. */
int downgrade_before_generations(const struct machine *machine);

/* Versions before 0.9.0 need cluster files with lower-case keys and unquoted values. */
int downgrade_before_quotes(const struct machine *machine);

#endif
