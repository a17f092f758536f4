/*
 * Finds what cmonha-ui would spoil for the administrator's own keepalived on a proxy
 * node: a check that looks for any process named haproxy or keepalived always finds
 * one, and two instances with one router ID get each other's advertisements.
 */
#ifndef CMONHA_PREFLIGHT_HOST_KEEPALIVED_H
#define CMONHA_PREFLIGHT_HOST_KEEPALIVED_H

#include "deploy/machine.h"

#define HOST_KEEPALIVED_CONF "/etc/keepalived/keepalived.conf"

/*
 * If keepalived.service is enabled or runs, adds a warning for each such line of its
 * configuration and of the scripts named there.
 */
void host_keepalived_check(
    const struct machine *machine, int router_id, struct problems *problems);

#endif
