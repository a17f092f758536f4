/*
 * Three nodes around the watcher's decisions: keepalived, HAProxy's unit, the kernel
 * and the link are models; holders.c, fitness.c, impairment.c, stickiness.c
 * and keepalived_care.c are the product's.
 *
 * A tick is a second, with one advertisement and one announcement of each active node.
 * That keeps the order of the default time-outs: an announcement is missed after 1.25
 * s, the active node after 1.6 s, and keepalived elects after 2.6 s.
 */
#ifndef CMONHA_MODEL_WORLD_H
#define CMONHA_MODEL_WORLD_H

#include "search.h"
#include "failover/fitness.h"
#include "failover/holders.h"
#include "failover/impairment.h"
#include "failover/keepalived_care.h"
#include "failover/stickiness.h"

/* What VRRP gets from a cluster file. */
struct file {
	uint8_t priorities[NODES]; /* 0 if the node is not in the file */
	uint8_t router_id;
	uint8_t vips; /* a bit for each of the two virtual IPs */
	bool preempts;
};

/* What can be wrong with a node, each until it is repaired or ends by itself. */
enum fault {
	POWER_OFF,
	FROZEN,
	LINK_DOWN,
	FORWARDS_LATE,
	SILENT,
	LOSES_IN,
	LOSES_OUT,
	CUT_FROM_NEXT,
	VRRP_BLOCKED,
	DELAYS,
	NO_ADDRESS,
	INTERFACE_GONE,
	IMPAIRED,    /* the node runs, but its users are not served */
	PROBE_WRONG, /* its watcher only believes so */
	HAPROXY_STOPPED,
	HAPROXY_HANGS,
	KEEPALIVED_STOPPED,
	KEEPALIVED_KILLED,
	KEEPALIVED_HANGS,
	WATCHER_STOPPED,
	FAULTS
};

#define DEFECTS (1U << IMPAIRED | 1U << PROBE_WRONG)

/* This number of ticks replaces the ten seconds of impairment.h. */
#define DEFECT_GRACE_PERIOD 3

enum state { STOPPED, BACKUP, MASTER, FAULT };

struct keepalived {
	enum state state;
	int silence;       /* ticks without an advertisement */
	bool must_elect;   /* the active node has resigned */
	bool is_stuck;     /* in FAULT, until a reload */
	bool is_deaf;      /* until a restart */
	bool is_under_way; /* an advertisement that is delayed */
};

struct watcher {
	struct holders holders;
	struct fitness fitness;
	struct keepalived_care care;
	struct stickiness stickiness;
	struct stickiness_peer peers[NODES];
	struct impairment impairment;
	uint8_t flags[NODES], lives[NODES]; /* of the last heartbeats */
	uint8_t holder_priority;
	bool awaits_election;
	bool is_moving;
};

struct host {
	struct watcher watcher;
	struct keepalived keepalived;
	struct file file;
	unsigned faults;   /* a bit for each fault */
	uint8_t vips;      /* on its interface */
	uint8_t lingering; /* on lo, after keepalived was killed: vrrp/handover.h */
	uint8_t lingered;  /* ticks for which they have been there */
	uint8_t blocked;   /* ticks for which the switch has not forwarded */
	bool is_declared_fit;
	bool has_fixed_priority; /* an own keepalived.conf does not track the file */
	uint8_t frozen_for;      /* ticks, if its clock is going to jump */
	int16_t priority_offset; /* in the file that keepalived tracks */
};

struct world {
	struct host hosts[NODES];
	/* Without a defect the heartbeats would only multiply the states. */
	bool compares;
	bool clocks_jump;  /* a frozen node finds that the time has passed */
	bool has_stranger; /* a foreign machine has the virtual IP, and announces it */
};

static inline bool
has(const struct host *host, enum fault fault)
{
	return host->faults >> fault & 1;
}

static inline bool
runs(const struct host *host)
{
	return !has(host, POWER_OFF) && !has(host, FROZEN);
}

/* Returns the virtual IPs for which the host answers. */
static inline unsigned
answers_for(const struct host *host)
{
	return host->vips | host->lingering;
}

/* These return whether frames, and acceptable advertisements, reach the other node. */
bool world_passes(const struct world *world, int from, int to);
bool world_hears(const struct world *world, int from, int to);

/* These return when all that takes no time has happened. */
void world_break(struct world *world, int node, enum fault fault);
void world_repair(struct world *world, int node, enum fault fault);
void world_apply(struct world *world, int node, const struct file *file);

/* `is_close`: nodes that elect in this tick do so before they can hear each other. */
void world_tick(struct world *world, bool is_close);

#endif
