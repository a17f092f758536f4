/*
 * The checks of a running node that need root or take time. "cmonha-ui status" and
 * UNIT_INSPECT both run them, and publish the result for the health check, so that the
 * cluster's status, the plugin and the metrics know what the node knows.
 */
#ifndef CMONHA_INSPECT_INSPECTION_H
#define CMONHA_INSPECT_INSPECTION_H

#include <jansson.h>

#include "apply/context.h"

/*
 * Returns a new array of findings about the planned node. It includes those of `found`,
 * which is freed. They are published if the process runs as root, the plan is of the
 * applied file, and `last_apply` is still the last apply.
 */
json_t *inspection_run(const struct machine *machine, const struct plan *plan,
    const struct host_facts *facts, uint64_t last_apply, struct problems *found);

/* Runs the hook of UNIT_INSPECT, and returns an exit status. */
int inspection_hook(const struct machine *machine);

#endif
