/*
 * Decides whether this node may have the virtual IP. It is the one place in which all
 * reasons against that come together.
 *
 * keepalived runs the VRRP election, but knows nothing of HAProxy, of maintenance (a
 * "drain") or of a defect. It tracks a file (vrrp/vrrp_directory.h), and goes into the
 * FAULT state while that file says "unfit". This module computes what the file must
 * say, and keeps the reason for the log and for "cmonha-ui status". Some reasons are
 * the results of other modules, such as impairment.h and holders.h.
 *
 * For example, cc1 is active, and its HAProxy hangs at 0 s. The watcher, the daemon
 * that this module belongs to, queries HAProxy every second. Its next query, at 1 s at
 * the latest, has had no answer 2 s later. The file becomes "unfit", keepalived
 * resigns, and cc2 takes over. cc1 is fit again when its HAProxy answers.
 *
 * A node whose link was down stays unfit until it reaches another node, or for 5 s. A
 * switch may forward no frames for some seconds after a link has come up (spanning
 * tree, LACP). A keepalived that hears nobody meanwhile would become active. With the
 * higher priority it would stay so, although another node has had the address all the
 * time.
 *
 * The module does no I/O and reads no clock, so that tests/model can explore all its
 * states. Its timers count milliseconds down to 0.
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
