/*
 * Whether this node reaches the TCP ports that it needs, on every node. Its own are
 * tried too: what refuses there is not running, which no firewall is to blame for.
 */
#ifndef CMONHA_OVERVIEW_REACH_H
#define CMONHA_OVERVIEW_REACH_H

#include <jansson.h>

#include "cluster/cluster.h"

/*
 * {ports: [{node, port, error}]} for json_decref(); `error` is null if it connects.
 * Tries all at once, for half of the check's deadline at most.
 */
json_t *reach_find(const struct cluster *cluster, const struct node *self);

#endif
