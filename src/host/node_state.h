/*
 * What is true on this node besides the role of its controller: the virtual IPs that it
 * has, its units, its ports, its cluster files, and the watcher's report. This is the
 * one place that finds it: for cmonhachk, which shows it at /status, and for "cmonha-ui
 * status" where no check answers. Needs no privileges, though root sees the names of
 * programs and replaced libraries too. Owns a copy that serves for a moment, so that a
 * crowd of clients costs no work each.
 */
#ifndef CMONHA_HOST_NODE_STATE_H
#define CMONHA_HOST_NODE_STATE_H

#include <jansson.h>

#include "probe/config.h"

#define NODE_STATE_LIFE_MS 50

struct node_state {
	const char *root; /* before all paths; "" for this machine */
	/* Of a caller that is not the check: what serves it, "xinetd.service" say. */
	const char *check_unit;
	clock_ms_t expires;
	bool is_runtime_full, is_state_full; /* see room.h */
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
	 *	problems  of cluster/finding.h; the kinds are in cmonhachk(8)
	 *	notes     the same for advice, of inspection_report.h
	 */
	json_t *facts;
};

/* Begins without facts; node_state_clear() frees them. */
void node_state_init(struct node_state *state, const char *root);
void node_state_clear(struct node_state *state);

/* The facts, at most NODE_STATE_LIFE_MS old; owned by `state`. */
const json_t *node_state_get(struct node_state *state, const struct config *config);

#endif
