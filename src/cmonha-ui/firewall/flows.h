/*
 * The traffic that a node's firewall must let through. rule_advice.h compares a
 * firewall's rules with these flows.
 */
#ifndef CMONHA_FIREWALL_FLOWS_H
#define CMONHA_FIREWALL_FLOWS_H

#include "cluster/cluster.h"

/* In a list of TCP ports, this stands for IP protocol 112. */
#define FLOW_VRRP (-1)

enum flow_kind { FLOW_USERS, FLOW_ADMINS, FLOW_NODES, FLOW_OUTGOING };

struct flow {
	enum flow_kind kind;
	struct address source; /* AF_UNSPEC for users and administrators */
	struct address destination;
	char interface[IF_NAMESIZE];
	struct ports ports;
};

/* The users' flows come first. */
struct flows {
	const struct cluster *cluster;
	const struct node *self;
	struct flow at[2 * (NODES_MAX + ALLOWED_MAX)];
	size_t count;
};

/*
 * `interface` is the interface of the virtual IPs. The result is never NULL, and the
 * caller frees it.
 */
struct flows *flows_list(const struct cluster *cluster, const struct node *self,
    const char *interface, bool has_default_ports, bool with_page);

/* Returns where a proxy's port leads. The cluster page counts as part of the web UI. */
struct forward flows_find_forward(const struct flows *flows, int port);

/*
 * Returns whether the list has the TCP port: "80, 10001-10010", "80/tcp 53/udp" or
 * "80,90:99/tcp".
 */
bool flow_list_has(const char *list, int port);

/* Appends `before` and the TCP ports with commas between them, if there are any. */
void flow_list_format(const char *before, const struct ports *ports, struct text *text);

#endif
