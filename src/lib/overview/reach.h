/*
 * Tests whether this node reaches the TCP ports that it needs, on every node. Its own
 * ports are tried too: a refusal there means that the service is not running, so no
 * firewall is to blame.
 */
#ifndef CMONHA_OVERVIEW_REACH_H
#define CMONHA_OVERVIEW_REACH_H

#include <jansson.h>

#include "cluster/cluster.h"

/*
 * Returns {ports: [{node, port, error, round_trip_ms}]} for json_decref(). `error` is
 * null if the connection succeeds, and the last member is absent if it was not
 * measured. The nodes have a quarter of the check's deadline to name their controllers'
 * ports. Then all ports are tried at once, for at most half of it.
 */
json_t *reach_find(const struct cluster *cluster, const struct node *self);

#endif
