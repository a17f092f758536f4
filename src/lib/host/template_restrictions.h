/*
 * An administrator's template may accept less than the packaged one, and the history
 * service must not take its refusals for an outage. That service cannot read
 * haproxy.cfg, so root leaves an empty file for each restriction.
 */
#ifndef CMONHA_HOST_TEMPLATE_RESTRICTIONS_H
#define CMONHA_HOST_TEMPLATE_RESTRICTIONS_H

#include <stdbool.h>

#include "base/paths.h"

/* HAProxy demands a client certificate or the PROXY protocol. */
#define TEMPLATE_RESTRICTIONS_FILE RUNTIME_DIRECTORY "/haproxy.restricted"
/*
 * HAProxy does not listen where ports 443 and 80 are redirected, so URLs need a port.
 */
#define NEEDS_PORT_FILE RUNTIME_DIRECTORY "/haproxy.needs-port"

/* Creates or removes these files below `root`, as the configuration `name` requires. */
void template_restrictions_publish(const char *root, const char *name);

/* Returns whether this host can redirect ports 443 and 80 to its HAProxy. */
bool template_restrictions_allow_default_ports(const char *root);

#endif
