/*
 * The cluster as its nodes report it: what is wrong across nodes, as data. Pure; never
 * queries anything (see query.h), and prints nothing.
 */
#ifndef CMONHA_OVERVIEW_JUDGEMENT_H
#define CMONHA_OVERVIEW_JUDGEMENT_H

#include <jansson.h>

#include "cluster/cluster.h"
#include "cluster/finding.h"
#include "overview/query.h"

/*
 * A new object, for json_decref(), as documented in cmonha-ui(8):
 *
 *	nodes     [{name, address, fault, status}]; fault or status is null
 *	vips      [{address, holders, well}]; the names of the nodes that have it
 *	problems  of cluster/finding.h, the critical ones first; the text has the remedy
 *	severity  the highest, for finding_severity()
 *
 * All text in it is printable, and so is that of the answers afterwards.
 */
json_t *judgement_make(
    const struct cluster *cluster, const struct answer answers[static NODES_MAX]);

#endif
