/*
 * An administrator's template may demand a client certificate or the PROXY protocol.
 * The history service has neither, and must not take its refusal for an outage. It
 * cannot read haproxy.cfg, so root leaves a file for it.
 */
#ifndef CMONHA_HAPROXY_RESTRICTION_H
#define CMONHA_HAPROXY_RESTRICTION_H

#include "base/paths.h"

#define RESTRICTION_FILE RUNTIME_DIRECTORY "/haproxy.restricted"

/* Creates or removes that file below `root`, as the configuration file `name` requires.
 */
void restriction_publish(const char *root, const char *name);

#endif
