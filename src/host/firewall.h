/*
 * Whether the host's firewall lets users in. A connection from a node proves nothing,
 * since firewalls trust the nodes, so ufw and firewalld are asked. Never changes them.
 */
#ifndef CMONHA_HOST_FIREWALL_H
#define CMONHA_HOST_FIREWALL_H

#include <jansson.h>

#include "cluster/cluster.h"

/*
 * For a proxy, as root. Adds a problem if all ports of users are closed, and a note if
 * some are, each with the command that opens them.
 */
void firewall_check(const struct cluster *cluster, const char *interface,
    bool has_default_ports, json_t *findings);

/*
 * Whether the list has the TCP port: "80, 10001-10010", "80/tcp 53/udp" or
 * "80,90:99/tcp".
 */
bool firewall_list_has(const char *list, int port);

#endif
