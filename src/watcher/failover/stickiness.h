/*
 * Decides this node's VRRP priority without preempt, so that a node that was away does
 * not take the virtual IP from one that stayed.
 *
 * keepalived's nopreempt binds only a backup. A node that was frozen or cut off returns
 * as a master, because it was one or because its timer has expired, and its first
 * advertisement is out before its watcher can act. So the active node prepares: while a
 * peer may return as a master, it keeps its own priority above that peer's. The peer
 * need not cooperate. A node that was away itself raises nothing.
 *
 * The functions are pure, so that tests/model can search them. Times are remaining
 * milliseconds.
 */
#ifndef CMONHA_FAILOVER_STICKINESS_H
#define CMONHA_FAILOVER_STICKINESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Higher priorities are lowered to this one, so that they can be exceeded. */
#define STICKINESS_CEILING 250

/*
 * A peer is away after this silence. It is longer than the second between heartbeats,
 * and shorter than a pause that causes an election with the default settings.
 */
#define STICKINESS_SILENCE_MS 1500

/* Both structures start zeroed. */
struct stickiness_peer {
	int presence_ms;    /* this counts down from twice the silence above */
	int rival_ms;       /* for this time the peer may turn out to be a master */
	uint8_t advertised; /* its last priority, for as long as the rivalry lasts */
	/* The caller keeps these two up to date. */
	uint8_t configured; /* its priority in the cluster file; 0 if it is no proxy */
	bool says_active;   /* in its heartbeat */
};

struct stickiness {
	int convergence_ms; /* two masters that hear each other are one after this time
			     */
	int hold_down_ms;   /* an active node leaves its priority alone for this time */
	uint8_t last_peer_priority; /* the configured priority of the last peer to be
				       present */
	uint8_t configured;         /* this node's; the caller keeps it up to date */
	uint8_t priority;           /* the result */
	uint8_t present;            /* the number of peers that are not away */
	bool is_cut_off; /* it has lost most nodes at once, and none is back */
};

/* Call this at the start, and with each new interval between advertisements. */
void stickiness_begin(struct stickiness *self, int interval);

void stickiness_pass(struct stickiness *self, struct stickiness_peer *peers,
    size_t count, int milliseconds);

/* Records a sign of life that the peer gives every second, such as a heartbeat. */
void stickiness_note_contact(struct stickiness_peer *peer);

/* Records an advertisement that keepalived accepts. */
void stickiness_note_advert(struct stickiness *self, struct stickiness_peer *peer,
    int priority, bool is_active);

/* Sets `priority`. */
void stickiness_judge(struct stickiness *self, const struct stickiness_peer *peers,
    size_t count, bool is_active);

/* Returns the time until the next peer would count as away, or INT_MAX. */
int stickiness_next_change(const struct stickiness_peer *peers, size_t count);

#endif
