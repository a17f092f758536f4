/*
 * The cluster as its nodes report it: what is wrong across nodes, as data. Pure; never
 * queries anything (see query.h), and prints nothing.
 */
#ifndef CMONHA_OVERVIEW_JUDGEMENT_H
#define CMONHA_OVERVIEW_JUDGEMENT_H

#include <jansson.h>

#include "cluster/cluster.h"
#include "cluster/finding.h"
#include "overview/cluster_state.h"

/*
 * A new object, for json_decref(), as documented in status.schema.json:
 *
 *	nodes     [{name, address, fault, drain, status}]; fault or status is null, and
 *	          only a drained node has the drain
 *	service, leadership, mode, needs_leader  of cluster_state.h
 *	vips      [{address, holders, well}]; the names of the nodes that have it
 *	problems  of cluster/finding.h, the critical ones first; the text has the remedy
 *	findings  the same before remedy_place(); the text has neither remedy nor node
 *	notes     likewise for what is no problem
 *	severity  the highest, for finding_severity()
 *
 * A finding about one node names it in `node`. All text in it is printable, and so is
 * that of the answers afterwards.
 */
json_t *judgement_make(
    const struct cluster *cluster, const struct answer answers[static NODES_MAX]);

/*
 * Only appends the findings, as they come, without the steps of remedy.h. Returns
 * `vips`, for json_decref().
 */
json_t *judgement_find(const struct cluster_state *state, json_t *findings);

/* Appends the commands that cure the controllers which are stopped or hung, if any. */
void judgement_add_cures(const struct cluster_state *state, struct text *remedy);

/*
 * Returns the remedy for a cluster of which a node has applied no file, and no node is
 * known to have applied one. Returns NULL for any other cluster.
 */
const char *judgement_advise_first_apply(
    const struct cluster *cluster, const struct answer *answers);

/*
 * Whether another node could have the virtual IP in place of this one: a healthy proxy
 * that has a server for users, unless this one has none either.
 */
bool judgement_has_successor(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const struct node *self);

/* Appends one note for the web UIs that cannot follow the leader, whatever is applied.
 */
void judgement_note_web_uis(
    const struct cluster *cluster, const struct answer *answers, json_t *findings);

#endif
