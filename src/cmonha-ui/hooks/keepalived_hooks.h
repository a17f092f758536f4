/*
 * The hooks of keepalived's unit, which prepare its files and hand the virtual IPs
 * over. Each returns an exit status.
 */
#ifndef CMONHA_HOOKS_KEEPALIVED_HOOKS_H
#define CMONHA_HOOKS_KEEPALIVED_HOOKS_H

#include "deploy/machine.h"

int hook_keepalived_starting(const struct machine *machine);
int hook_keepalived_reloading(const struct machine *machine);
int hook_resigning(const struct machine *machine);
int hook_resigned(const struct machine *machine);
int hook_keepalived_stopped(const struct machine *machine);

#endif
