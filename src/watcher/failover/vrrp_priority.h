/*
 * Sets keepalived's VRRP priority to the value that stickiness.h has computed.
 *
 * While another node is absent, the active node raises its priority, so that the absent
 * node cannot take the virtual IP when it returns as a master. stickiness.h makes that
 * decision, but does no I/O. This module gives it the priorities of the cluster file,
 * the peers' advertisements, and the heartbeats that the nodes send each other every
 * second.
 *
 * keepalived has no command that changes a priority, and a reload for each change would
 * be slow. But keepalived.conf has a `track_file` with weight 1, and keepalived adds
 * the number in that file to the configured priority at once. For example, cc2 has the
 * priority 140, and must outrank the absent cc1, which has 180. The module writes 41
 * into the file, and 0 again once cc1 is back as a backup.
 *
 * The raised priority can still lose, as when cc1 has a customized keepalived.conf with
 * a priority of 254. Each such loss breaks users' connections, so three losses within
 * ten minutes are reported as the problem "flapping", which "cmonha-ui status" and
 * monitoring show.
 */
#ifndef CMONHA_FAILOVER_VRRP_PRIORITY_H
#define CMONHA_FAILOVER_VRRP_PRIORITY_H

#include <jansson.h>

#include "base/clock.h"
#include "failover/heartbeat.h"
#include "failover/stickiness.h"
#include "failover/transitions.h"

/* This number of losses of the virtual IP within this time is a problem. */
#define LOSSES_REPORTED 3
#define LOSSES_MINUTES  10

/* This structure starts zeroed. */
struct vrrp_priority {
	struct stickiness stickiness;
	/*
	 * These two arrays describe the other nodes, in the order of the cluster file.
	 */
	struct stickiness_peer peers[NODES_MAX];
	struct address addresses[NODES_MAX];
	size_t count;
	/*
	 * This node is active with a raised priority, so it should not lose the
	 * address.
	 */
	bool is_defending;
	struct address last_master; /* the sender of the last advertisement */
	struct address winner; /* the node that took the address at the last loss */
	/* The times at which the latest losses stop counting, the oldest first. */
	clock_ms_t losses[LOSSES_REPORTED];
	bool has_written; /* keepalived's file contains `offset` */
	int offset;       /* the number that keepalived is to add to the priority */
};

/* The input of vrrp_priority_run(). */
struct priority_facts {
	const struct cluster *cluster;
	const struct node *self;
	const struct heartbeats *heartbeats;
	/*
	 * For each node, whether its health check has just answered. That is the only
	 * sign of life of a node that runs no keepalived.
	 */
	const bool *has_answered;
	enum vrrp_state state;
	bool awaits_election; /* the active node has just resigned */
};

/*
 * These record a heartbeat and an advertisement. They ignore a sender that is not
 * another node.
 */
void
vrrp_priority_note_contact(struct vrrp_priority *self, const struct address *sender);
void vrrp_priority_note_advert(struct vrrp_priority *self, const struct address *sender,
    int priority, bool is_active);

/*
 * Computes the priority, and rewrites keepalived's file below the directory `root` if
 * the priority has changed. Call this after every event.
 */
void vrrp_priority_run(
    struct vrrp_priority *self, const struct priority_facts *facts, const char *root);

/* Appends the problem "flapping" if this node keeps losing the address. */
void vrrp_priority_add_finding(const struct vrrp_priority *self, json_t *findings);

#endif
