/*
 * Collects the state of this node apart from its controller's role: its virtual IPs,
 * units, ports and cluster files, and the watcher's report. This is the only source of
 * that state, both for cmonhachk, which shows it at /status, and for "cmonha-ui status"
 * where no check answers. It needs no privileges, though root also sees the names of
 * programs and replaced libraries. The result is cached briefly, so that many clients
 * do not multiply the work.
 */
#ifndef CMONHA_HOST_NODE_STATE_H
#define CMONHA_HOST_NODE_STATE_H

#include <jansson.h>

#include "clustercontrol/config.h"

#define NODE_STATE_LIFE_MS 50

struct node_state {
	const char *root; /* the prefix of all paths; "" for this machine */
	/*
	 * A caller other than the check sets this to the unit that serves the check,
	 * such as "xinetd.service".
	 */
	const char *check_unit;
	clock_ms_t expires;
	bool is_runtime_full, is_state_full; /* see disk_space.h */
	/*
	 * Members of /status: watch, vrrp, haproxy and leader of watch_report.h, and
	 *
	 *	time      by this host's clock, in seconds since the Epoch
	 *	drain     of drain.h, or null
	 *	vips      [{address, here, interface}]; interface is null if not here
	 *	units     of units.h
	 *	edited    whether the cluster file differs from the applied one; null if
	 *	          one of them cannot be read
	 *	certificate  of certificate_record.h; missing if none is served
	 *	shared_files, restart_pending, drain_turn  as in status.schema.json
	 *	problems  of cluster/finding.h; see cmonha-ui-monitoring(7)
	 *	notes     the same for advice, of inspection_report.h
	 */
	json_t *facts;
};

/* Initializes a state without facts. node_state_clear() frees the facts. */
void node_state_init(struct node_state *state, const char *root);
void node_state_clear(struct node_state *state);

/* Returns the facts, which are at most NODE_STATE_LIFE_MS old. `state` owns them. */
const json_t *node_state_get(struct node_state *state, const struct config *config);

#endif
