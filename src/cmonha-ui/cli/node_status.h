/*
 * The state of this node as one JSON object, for both forms of `cmonha-ui status`: what
 * cmonhachk reports, or in its place host/node_state.h, and what `apply` would do.
 */
#ifndef CMONHA_CLI_NODE_STATUS_H
#define CMONHA_CLI_NODE_STATUS_H

#include <jansson.h>

#include "apply/facts.h"

/* The findings as they are printed, the most urgent first. */
struct status_lines {
	struct text problems; /* of this node and of the others */
	struct text notes;    /* of this node */
};

void status_lines_free(struct status_lines *lines);

/*
 * Returns a new object, which the caller frees with json_decref(). Its members are
 * described in conf/status.schema.json. Those about the cluster are
 * absent whenever `leader` is.
 *
 * `found` holds the cluster file's name and the problems found so far, and is freed.
 * The function waits up to 1.5 s for cmonhachk, and as long as
 * inspection_run(), which explains `last_apply`.
 */
json_t *node_status_collect(const struct machine *machine, const struct plan *plan,
    const struct host_facts *facts, uint64_t last_apply, struct problems *found,
    struct status_lines *lines);

/*
 * Returns the paths that an apply of the plan would change, or NULL after logging an
 * error.
 */
json_t *node_status_differing(const struct machine *machine, const struct plan *plan);

#endif
