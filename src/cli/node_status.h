/*
 * The state of this node as one JSON object, for both forms of `cmonha-ui status`: what
 * cmonhachk reports, or in its place host/node_state.h, and what `apply` would do.
 */
#ifndef CMONHA_CLI_NODE_STATUS_H
#define CMONHA_CLI_NODE_STATUS_H

#include <jansson.h>

#include "apply/facts.h"

/*
 * Returns a new object, which the caller frees with json_decref(). It has these
 * members, as documented in cmonha-ui(8):
 *
 *	node, version    strings
 *	checksum         string: the cluster file's checksum
 *	applied          the checksum of the file in force; null if there is none
 *	well             boolean: whether there are no problems
 *	problems         array of strings: see cluster/finding.h; causes come first
 *	warnings         array of strings: what may be intended
 *	files_differing  array of paths; null if not root, who alone can read them
 *	services         object: unit name -> "active" or "inactive"
 *	vips             array of {address, here, interface (if here)}
 *	urls             array of strings: where users open the UI
 *	check            what cmonhachk reports at /status; absent if it does not answer
 *	haproxy_servers  object: node name -> state; absent if unknown
 *	leader           the leader's name, null if there is none; absent if
 *	                 unknown. A missing leader is not a problem of this node
 *	leadership, mode, needs_leader, service
 *	                 see overview/cluster_state.h; absent with `leader`
 *	elsewhere        array of strings: problems of the cluster and of other nodes;
 *	                 absent with `leader`
 *	drain            as in host/drain.h, or null
 *
 * `found` holds the cluster file's name and the problems found so far, and is freed.
 * The function waits up to 1.5 s for cmonhachk, and as long as
 * inspection_run(), which explains `era`.
 */
json_t *node_status_collect(const struct machine *machine, const struct plan *plan,
    const struct host_facts *facts, uint64_t era, struct problems *found);

/*
 * Returns the paths that an apply of the plan would change, or NULL after logging an
 * error.
 */
json_t *node_status_differing(const struct machine *machine, const struct plan *plan);

#endif
