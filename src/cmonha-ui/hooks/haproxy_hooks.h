/*
 * The hooks of both HAProxies' units, which prepare their files and tell keepalived
 * whether users are served. Each returns an exit status.
 */
#ifndef CMONHA_HOOKS_HAPROXY_HOOKS_H
#define CMONHA_HOOKS_HAPROXY_HOOKS_H

#include "deploy/machine.h"

/*
 * Before a start: rolls back an interrupted apply, waits for the network, prepares the
 * files that HAProxy reads, and marks every server DOWN.
 */
int hook_haproxy_starting(const struct machine *machine);

/* Tells keepalived that this node may have the virtual IP, unless it is drained. */
int hook_haproxy_started(const struct machine *machine);

/*
 * The first step of a reload, "haproxy-users" in the unit: prepares the files that
 * HAProxy reads, such as the users of the cluster page and a renewed certificate.
 */
int hook_haproxy_prepare_reload(const struct machine *machine);

/* The last step before a reload: saves the servers' states for the next process. */
int hook_haproxy_reloading(const struct machine *machine);

/* Tells keepalived that this node must not have the virtual IP. */
int hook_haproxy_stopped(const struct machine *machine);

/*
 * The check script for a customized keepalived.conf that does not use the watcher. It
 * succeeds while this node may have the virtual IP.
 */
int hook_haproxy_alive(const struct machine *machine);

/* Before a start or reload of the leader port: provides its key and its sockets' link.
 */
int hook_leader_starting(const struct machine *machine);

#endif
