/*
 * The traffic that a node's firewall must let through, and a record of what it blocks.
 * ufw.h and firewalld.h compare their rules with these flows.
 */
#ifndef CMONHA_HOST_FLOWS_H
#define CMONHA_HOST_FLOWS_H

#include "cluster/cluster.h"

/* In a list of TCP ports, this stands for IP protocol 112. */
#define FLOW_VRRP (-1)

enum flow_kind { FLOW_USERS, FLOW_ADMINS, FLOW_NODES, FLOW_OUTGOING, FLOW_KINDS };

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
	struct flow at[2 * (NODES_MAX + ALLOWED_MAX)];
	size_t count;
};

/* What a firewall blocks of the flows of one kind. */
struct flow_gap {
	struct ports ports;
	struct text commands; /* the commands that open the ports, one per line */
};

struct flow_gaps {
	struct flow_gap of[FLOW_KINDS];
	/* One of the users' ports is open, or there are rules that may admit users. */
	bool may_admit_users;
};

/* A denied flow meets a rule against it, which a new rule has to precede. */
enum flow_verdict { FLOW_UNMATCHED, FLOW_ALLOWED, FLOW_DENIED };

/*
 * `interface` is the interface of the virtual IPs. The result is never NULL, and the
 * caller frees it.
 */
struct flows *flows_list(const struct cluster *cluster, const struct node *self,
    const char *interface, bool has_default_ports);

/*
 * Returns whether a rule that `allows` or denies this network decides on the flow.
 * People may be anywhere, so a rule for some of them can only let them in.
 */
bool flow_comes_from(const struct flows *flows, const struct flow *flow,
    const struct prefix *network, bool allows);

/*
 * Returns whether the list has the TCP port: "80, 10001-10010", "80/tcp 53/udp" or
 * "80,90:99/tcp".
 */
bool flow_list_has(const char *list, int port);

/* A command that the gap already has is not repeated. */
void flow_gap_add_command(struct flow_gap *gap, const char *command);
void flow_gaps_free(struct flow_gaps *gaps);

#endif
