/*
 * Whether this node may hold the virtual IP, and if not, why: what the file that
 * keepalived tracks must say (vrrp/vrrp_directory.h). Pure, so that tests/model can
 * search it; times are milliseconds that are left.
 *
 * After its link was down another node must be reached first: a switch may not forward
 * frames for some seconds then (spanning tree, LACP), and a keepalived that hears
 * nobody meanwhile becomes active, and with the higher priority stays so when the port
 * forwards, though another node has held the virtual IP all the time.
 */
#ifndef CMONHA_FAILOVER_FITNESS_H
#define CMONHA_FAILOVER_FITNESS_H

#include "failover/liveness.h"

/* An address that is replaced is missing for a moment: DHCP clients do that. */
#define ADDRESS_GRACE_MS 300

#define MAY_NOT_HOLD "this node may not hold the virtual IP: %s"

/* What is so at this moment. */
struct fitness_facts {
	enum liveness haproxy;  /* unknown unless it was asked just now */
	bool is_refused;        /* it has no server, and a check refuses this node */
	bool has_address;       /* the node's own */
	bool has_link;          /* and has had it since the last judgement */
	bool reaches_peer;      /* or has none; needed only after the link was down */
	bool is_drained;        /* by an administrator: host/drain.h */
	bool is_replaced;       /* as the primary: host/promotion.h */
	bool gives_way;         /* see holders.h */
	const char *impairment; /* why a better node is to have it: impairment.h */
	bool is_moving;         /* it is active, and is to get other virtual IPs */
	bool is_declared_fit;   /* by the file */
};

/* Zeroed at first. */
struct fitness {
	const char *reason; /* why it may not, or NULL */
	int address_grace;
	int peers_wait;
	bool had_address;
	bool link_was_down; /* and no peer is awaited yet since */
	bool is_judged;     /* `reason` is known */
};

void fitness_pass(struct fitness *fitness, int milliseconds);

/* To be called at every event and every second. Whether the file must say "fit". */
bool fitness_judge(struct fitness *fitness, const struct fitness_facts *facts);

/* Whether it would stand for election if the other holder resigned. */
bool fitness_only_gives_way(const struct fitness *fitness);

#endif
