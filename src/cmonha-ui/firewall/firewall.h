/*
 * Finds what the host's firewall blocks of the traffic that this node needs. A
 * connection from a node proves nothing about users, and before the first apply nothing
 * listens, so ufw and firewalld are asked. That needs root. Their rules are never
 * changed. Rules that cannot be read or judged in full give the note "untried".
 */
#ifndef CMONHA_FIREWALL_FIREWALL_H
#define CMONHA_FIREWALL_FIREWALL_H

#include <jansson.h>

#include "cluster/cluster.h"

/*
 * Adds a problem if all ports of users are closed, and a note for any other traffic of
 * users or nodes that is blocked, each with the commands that allow it. Another note
 * says if the users' ports are open to more hosts than the web UI is.
 */
void firewall_check(const struct cluster *cluster, const struct node *self,
    const char *interface, bool has_default_ports, json_t *findings);

/* Adds a note if other rules name a port of ClusterControl, but not the users' ones. */
void firewall_check_others(const struct cluster *cluster, const struct node *self,
    bool has_default_ports, json_t *findings);

/*
 * Returns {FIREWALL: COMMANDS} for each firewall that lacks rules, with one command on
 * a line and explanations after "#"; the caller frees it. The cluster page may be
 * closed on purpose, so its port counts only `with_page`. Ports that are open to more
 * hosts than the web UI are added to `findings`.
 */
json_t *firewall_list_commands(const struct cluster *cluster, const struct node *self,
    const char *interface, bool has_default_ports, bool with_page, json_t *findings);

#endif
