/*
 * `cmonha-ui apply --cluster`: this host's files are checked on every node, then
 * applied on one after the other, and kept only if all have succeeded. It runs as the
 * operator, with the operator's ssh; all that needs root is done by the agents.
 */
#ifndef CMONHA_FLEET_FLEET_H
#define CMONHA_FLEET_FLEET_H

#include <stdbool.h>
#include <stddef.h>

struct fleet_request {
	char *const *skipped; /* names of nodes that are left alone */
	size_t skipped_count;
	bool dry_run;
	bool skips_preflight;
	bool overwrites; /* what other nodes have applied and this host has never had */
};

/* Returns an exit status; unless that is 0, after a message. */
int fleet_apply(const struct fleet_request *request);

#endif
