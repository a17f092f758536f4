/*
 * The problem for a node that gives no report: what its loss means for the service, and
 * what the reader can do. Such a node may have no power, so the remedy is never a
 * command to run there. This code is pure.
 */
#ifndef CMONHA_OVERVIEW_SILENT_NODE_H
#define CMONHA_OVERVIEW_SILENT_NODE_H

#include "overview/cluster_state.h"

/* Appends a finding of the kind "node". */
void silent_node_report(
    const struct cluster_state *state, const struct node *node, json_t *findings);

#endif
