/* Asks all nodes for their events, and merges them by timeline.h. */
#ifndef CMONHA_OVERVIEW_TIMELINE_QUERY_H
#define CMONHA_OVERVIEW_TIMELINE_QUERY_H

#include <jansson.h>

#include "cluster/cluster.h"

/*
 * {events, missing: [{node, fault}]} for json_decref(): the events from that second on,
 * and the nodes that have not told theirs. Those of the node that this host is applied
 * as are read from its disk, so that they need no check.
 */
json_t *timeline_query(const struct cluster *cluster, int64_t since);

/* Appends that object as a table, and a line for each missing node. */
void timeline_query_add_text(struct text *text, const json_t *found);

#endif
