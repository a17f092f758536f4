/*
 * A query of all nodes for a command, which may run right after a start or a repair.
 */
#ifndef CMONHA_OVERVIEW_SETTLED_QUERY_H
#define CMONHA_OVERVIEW_SETTLED_QUERY_H

#include "overview/query.h"

/*
 * Works like query_nodes(), but asks again for some seconds while only the measurement
 * finds a fault.
 */
void settled_query(const struct cluster *cluster, int milliseconds,
    struct answer answers[static NODES_MAX]);

#endif
