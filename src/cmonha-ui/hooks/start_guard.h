/*
 * Keeps a service from starting with a mix of files, with those of another node, or
 * before the node has its address.
 */
#ifndef CMONHA_HOOKS_START_GUARD_H
#define CMONHA_HOOKS_START_GUARD_H

#include "deploy/machine.h"
#include "plan/applied.h"

int hook_recover(const struct machine *machine);

/*
 * With the files of a peer a service would act as that peer. A unit that is refused
 * tries again by itself, and by then UNIT_REFRESH has made this node's own files.
 */
bool start_guard_has_own_files(const struct machine *machine);

/*
 * Returns whether `is_ready` has come true within the time. The applied file is read
 * again and again, because an apply may make this host another node meanwhile, as it
 * does when a cloned disk is added to the cluster.
 */
bool start_guard_await_address(const struct machine *machine, int seconds,
    bool (*is_ready)(const struct applied *));

/*
 * Without the network a HAProxy reaches no server, and spends the journal's rate limit
 * on alerts. It starts after this wait in any case. MAINPID is set for a reload.
 */
void start_guard_await_network(const struct machine *machine);

#endif
