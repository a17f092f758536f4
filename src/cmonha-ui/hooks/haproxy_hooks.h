/*
 * The hooks of both HAProxies' units, which prepare their files and tell keepalived
 * whether users are served. Each returns an exit status.
 */
#ifndef CMONHA_HOOKS_HAPROXY_HOOKS_H
#define CMONHA_HOOKS_HAPROXY_HOOKS_H

#include "deploy/machine.h"

int hook_haproxy_starting(const struct machine *machine);
int hook_haproxy_started(const struct machine *machine);
int hook_haproxy_users(const struct machine *machine);
int hook_haproxy_reloading(const struct machine *machine);
int hook_haproxy_stopped(const struct machine *machine);
int hook_haproxy_alive(const struct machine *machine);
int hook_leader_starting(const struct machine *machine);

#endif
