/*
 * Recognizes the vendor's manual setup while it runs: the host's own HAProxy, which
 * asks cmonhachk for the leader, and the host's own keepalived with this cluster's
 * virtual IP. They may have other duties too, so it is the administrator who stops
 * them.
 */
#ifndef CMONHA_PREFLIGHT_MANUAL_SETUP_H
#define CMONHA_PREFLIGHT_MANUAL_SETUP_H

#include "deploy/machine.h"

struct manual_setup {
	struct ports ports; /* the ports of its HAProxy that this node will need */
	bool shares_ports; /* its HAProxy was started again, beside that of cmonha-ui */
	bool has_keepalived;
};

struct manual_setup manual_setup_find(const struct machine *machine,
    const struct cluster *cluster, const struct cluster *applied);

/*
 * Returns whether this host has had the manual setup, even if that is stopped now: it
 * has the vendor's script, or a keepalived.conf that names the virtual IP.
 */
bool
manual_setup_has_traces(const struct machine *machine, const struct cluster *cluster);

/*
 * Adds one problem, with the commands that stop the setup. Its ports make that an
 * error, except in a dry run, during which it is meant to go on serving users.
 */
void manual_setup_report(
    const struct manual_setup *setup, bool is_dry_run, struct problems *problems);

#endif
