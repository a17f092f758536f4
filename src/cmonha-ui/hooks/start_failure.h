/*
 * Says why a HAProxy cannot start. HAProxy says so itself, but only after a warning for
 * each server, and by then the unit's rate limit may suppress the line.
 * cmonha-ui-backoff logs this explanation at a priority that has its own limit.
 */
#ifndef CMONHA_HOOKS_START_FAILURE_H
#define CMONHA_HOOKS_START_FAILURE_H

#include "deploy/machine.h"

/* Both log the errors in the service's file and the ports that are taken. They return
 * 0. */
int hook_haproxy_failed(const struct machine *machine);
int hook_leader_failed(const struct machine *machine);

#endif
