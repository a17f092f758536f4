/*
 * Records what this node keeps of an earlier cluster file while other nodes still run
 * that one. Nodes that have left may go on asking the check: one may have the virtual
 * IP. A new check port comes in three steps, each when all nodes have made the one
 * before: listen on both, ask at the new one, close the former. See apply/peers.h.
 */
#ifndef CMONHA_CLUSTER_ROLLOUT_H
#define CMONHA_CLUSTER_ROLLOUT_H

#include "base/paths.h"
#include "cluster/cluster.h"

#define ROLLOUT_FILE STATE_DIRECTORY "/former.conf"

struct rollout {
	struct address nodes[NODES_MAX];
	size_t node_count;
	int port;      /* a second port on which the check listens, or 0 */
	bool is_asked; /* the other nodes are queried at that port */
};

/*
 * Reads the rollout of the machine below `root`, which is empty if there is no such
 * file.
 */
void rollout_read(const char *root, struct rollout *rollout);

/* Appends the text of the file, which is empty if nothing is kept. */
void rollout_write(const struct rollout *rollout, struct text *content);

/* Returns the port at which this node queries the checks. */
int rollout_asked_port(const struct rollout *rollout, const struct cluster *cluster);

#endif
