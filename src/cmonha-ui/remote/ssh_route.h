/*
 * Runs ssh for a node. The operator's own ssh and configuration are used, except that
 * an unknown host key is never accepted without a question.
 */
#ifndef CMONHA_REMOTE_SSH_ROUTE_H
#define CMONHA_REMOTE_SSH_ROUTE_H

#include "base/process.h"
#include "cluster/cluster.h"

struct ssh_route {
	char host[NAME_LENGTH + ADDRESS_TEXT_MAX]; /* the host argument of ssh */
	/* What ssh's configuration says about the host: */
	bool is_chosen;      /* whether HostName is set, so failures are reported */
	bool is_strict;      /* whether ssh refuses an unknown key without a prompt */
	bool has_time_limit; /* whether ConnectTimeout is set */
	bool forgets_keys;   /* whether UserKnownHostsFile is /dev/null */
};

struct ssh_routes {
	struct ssh_route at[2];
	size_t count;
};

/*
 * Finds the routes in the order in which they are tried: the node's name if it resolves
 * or ssh's configuration knows it, and its address unless the name leads there. There
 * is at least one.
 */
void ssh_routes_find(const struct node *node, struct ssh_routes *routes);

/*
 * Returns whether ssh would use the keys of root, although the operator is another
 * user.
 */
bool ssh_route_is_under_sudo(void);

/* Starts the agent over the route. Returns as process_connect() does. */
int ssh_route_connect(const struct ssh_route *route, struct process_peer *peer);

#endif
