/*
 * A proxy whose files a version from 0.2.0 to 0.17.0 has generated is held: those files
 * stay in force until its administrator has done the steps in NEWS.md. New ones would
 * show its firewall other ports, and its users perhaps another certificate.
 */
#ifndef CMONHA_COMPAT_HOLD_H
#define CMONHA_COMPAT_HOLD_H

#include <jansson.h>

#include "cluster/cluster.h"
#include "deploy/machine.h"

bool hold_is_on(const struct machine *machine);

/* Returns whether the node is held, and its HAProxy has no certificate to renew. */
bool hold_passes_tls_through(const struct machine *machine);

/* Returns whether the node is held, after a message that says how to end that. */
bool hold_announce(const struct machine *machine);
void hold_add_finding(const struct machine *machine, json_t *findings);

/* Tells the new services what the HAProxy of a held node does not offer. */
void hold_prepare(const struct machine *machine);

/*
 * Returns whether an administrator's apply of `cluster` may go on, and otherwise logs
 * why not. A dry run only gets that message.
 */
bool hold_permits(
    const struct machine *machine, const struct cluster *cluster, bool is_forced);

#endif
