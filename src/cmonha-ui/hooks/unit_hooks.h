/*
 * The units call these hooks, as listed in src/README.md. Most handle the state that
 * HAProxy and keepalived exchange over a start, a reload and a stop. Each returns an
 * exit status, and logs an error unless it is 0.
 */
#ifndef CMONHA_HOOKS_UNIT_HOOKS_H
#define CMONHA_HOOKS_UNIT_HOOKS_H

#include "deploy/machine.h"

int hook_firewall_changed(const struct machine *machine);
int hook_haproxy_alive(const struct machine *machine);
int hook_haproxy_reloading(const struct machine *machine);
int hook_haproxy_started(const struct machine *machine);
int hook_haproxy_starting(const struct machine *machine);
int hook_haproxy_stopped(const struct machine *machine);
int hook_haproxy_users(const struct machine *machine);
int hook_keepalived_reloading(const struct machine *machine);
int hook_keepalived_starting(const struct machine *machine);
int hook_keepalived_stopped(const struct machine *machine);
int hook_leader_starting(const struct machine *machine);
int hook_recover(const struct machine *machine);
int hook_resigned(const struct machine *machine);
int hook_resigning(const struct machine *machine);
int hook_ui_changed(const struct machine *machine);

#endif
