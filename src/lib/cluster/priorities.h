/*
 * Private to cluster/: the VRRP priorities of the nodes whose sections have none.
 */
#ifndef CMONHA_CLUSTER_PRIORITIES_H
#define CMONHA_CLUSTER_PRIORITIES_H

#include "cluster/cluster.h"

/*
 * Sets each priority that is 0. Proxies get descending priorities in the order of the
 * file, and never one that the file already assigns.
 */
void priorities_complete(struct cluster *cluster);

#endif
