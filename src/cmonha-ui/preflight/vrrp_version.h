/*
 * Checks the VRRP version against this host's keepalived and the administrator's
 * template.
 *
 * Before 2.2.8, a keepalived that was built with link-time optimization sends wrong
 * checksums in version 3 over IPv4 (acassen/keepalived#2160), and Ubuntu 22.04 has such
 * a build. The other nodes drop its advertisements. Version 2 is not affected.
 */
#ifndef CMONHA_PREFLIGHT_VRRP_VERSION_H
#define CMONHA_PREFLIGHT_VRRP_VERSION_H

#include "deploy/machine.h"
#include "plan/plan.h"

/* Returns whether the output of "keepalived --version" describes such a build. */
bool vrrp_version_is_faulty_build(const char *output);

/*
 * Returns whether the cluster file names no version, although this host's keepalived
 * needs version 2 in this cluster.
 */
bool vrrp_version_must_be_2(const struct cluster *cluster);

/*
 * Adds a warning if the generated keepalived.conf has another version than the key. If
 * the key is missing and needed, it adds an error on a new node, and a warning on a
 * configured one, which must still be able to apply other changes.
 */
void vrrp_version_check(
    const struct machine *machine, const struct plan *plan, struct problems *problems);

#endif
