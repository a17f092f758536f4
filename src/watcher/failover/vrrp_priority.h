/*
 * Connects stickiness.h to this node: gives it the cluster file's priorities
 * and the peers' signs of life, tells keepalived the result, and reports if the virtual
 * IP keeps being taken away nevertheless.
 */
#ifndef CMONHA_FAILOVER_VRRP_PRIORITY_H
#define CMONHA_FAILOVER_VRRP_PRIORITY_H

#include <jansson.h>

#include "base/clock.h"
#include "failover/heartbeat.h"
#include "failover/stickiness.h"
#include "failover/transitions.h"

/* This number of losses within this time is a problem. */
#define LOSSES_REPORTED 3
#define LOSSES_MINUTES  10

/* This structure starts zeroed. */
struct vrrp_priority {
	struct stickiness stickiness;
	/* Both have the other nodes, in the order of the cluster file. */
	struct stickiness_peer peers[NODES_MAX];
	struct address addresses[NODES_MAX];
	size_t count;
	bool is_defending;          /* it has stayed, and has raised its priority */
	struct address last_master; /* the sender of the last advertisement */
	struct address winner;      /* that sender at the last loss */
	clock_ms_t losses[LOSSES_REPORTED]; /* when they expire; the oldest is first */
	bool has_written;
	int offset; /* what keepalived adds to the priority, if that has been written */
};

struct priority_facts {
	const struct cluster *cluster;
	const struct node *self;
	const struct heartbeats *heartbeats;
	const bool *has_answered; /* by node: its check has just answered */
	enum vrrp_state state;
	bool awaits_election; /* the active node has just resigned */
};

/* These ignore an address that is not another node's. */
void
vrrp_priority_note_contact(struct vrrp_priority *self, const struct address *sender);
void vrrp_priority_note_advert(struct vrrp_priority *self, const struct address *sender,
    int priority, bool is_active);

/* Call this after every event. keepalived's file is below the directory `root`. */
void vrrp_priority_run(
    struct vrrp_priority *self, const struct priority_facts *facts, const char *root);

void vrrp_priority_add_finding(const struct vrrp_priority *self, json_t *findings);

#endif
