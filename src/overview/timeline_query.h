/* Asks all nodes for the events that they know, and finds what these mean. */
#ifndef CMONHA_OVERVIEW_TIMELINE_QUERY_H
#define CMONHA_OVERVIEW_TIMELINE_QUERY_H

#include <jansson.h>

#include "cluster/cluster.h"

/*
 * {events, missing: [{node, fault}], availability, incidents} for json_decref(), from
 * that second on; 0: from the oldest record. `missing` has the nodes that have not told
 * their events. Those of the node that this host is applied as are read from its disk,
 * so that they need no check.
 */
json_t *timeline_query(const struct cluster *cluster, int64_t since);

#endif
