/*
 * Keeps the virtual IP on the active node when another node returns from an absence. It
 * computes this node's VRRP priority, unless the cluster file has "preempt = yes".
 *
 * keepalived's `nopreempt` is not enough for that, because it binds only a node in the
 * BACKUP state. A node that was frozen or cut off returns in the MASTER state: either
 * it was the master, or it has heard no advertisements and elected itself. Of two
 * masters the higher priority wins, so the address would move a second time and break
 * users' connections. The returning node cannot prevent that, because its keepalived
 * advertises before this code, which runs in a daemon beside it, can act.
 *
 * So the active node prepares instead. While a peer is silent, and for a short time
 * after it is heard again, the active node keeps its own priority above that peer's.
 * For example, cc1 has the priority 180, cc2 140 and cc3 100:
 *
 *  1. At 0 s the virtual machine of cc1, the active node, is frozen.
 *  2. At 1.5 s cc2 and cc3 count cc1 as absent, since its heartbeats are missing.
 *  3. At 2.5 s keepalived elects cc2, which then raises its priority to 181.
 *  4. At 60 s cc1 resumes as a master with 180, hears 181, and becomes a backup.
 *  5. About 3 s later cc2 returns to 140.
 *
 * A node that was absent itself must not do the same, although it too finds its peers
 * silent. It recognizes a freeze because 1.5 s or more have passed between two calls of
 * stickiness_pass(). It recognizes a lost network by losing most of the nodes at once.
 * If only two nodes were running and they lose each other, neither can tell who was cut
 * off, and the configured priorities decide.
 *
 * The module does no I/O and reads no clock, so that tests/model can explore all its
 * states. vrrp_priority.h supplies the input, and passes the result to keepalived.
 */
#ifndef CMONHA_FAILOVER_STICKINESS_H
#define CMONHA_FAILOVER_STICKINESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*
 * Configured priorities above this one are lowered to it, or just below it so that the
 * nodes keep their order. That leaves room to outrank them.
 */
#define STICKINESS_CEILING 250

/*
 * A peer counts as absent after this silence. It is longer than the second between
 * heartbeats, and shorter than a pause that causes an election with the default
 * settings.
 */
#define STICKINESS_SILENCE_MS 1500

/*
 * What this node knows of one other node. It starts zeroed, and its timers count down
 * to 0.
 */
struct stickiness_peer {
	/*
	 * Each sign of life sets this timer to twice STICKINESS_SILENCE_MS. The peer is
	 * present while more than half of that is left. After that it counts as
	 * recently lost until the timer ends, which shows whether most nodes were lost
	 * at once.
	 */
	int presence_ms;
	/*
	 * While this is above 0, the peer may be a master, and must be outranked. It is
	 * set to `convergence_ms` when the peer advertises or becomes absent, and
	 * counts down only while the peer is present and not active. That is the wait
	 * of step 5 above.
	 */
	int rival_ms;
	/* The priority in the peer's last advertisement, while it may be a master. */
	uint8_t advertised;
	/*
	 * The caller sets this to the peer's priority in the cluster file, or to 0 for
	 * a node that runs no keepalived.
	 */
	uint8_t configured;
	/*
	 * The caller sets this while the peer's heartbeat says that it has the address.
	 */
	bool says_active;
};

/* The state of this node. It starts zeroed. */
struct stickiness {
	/*
	 * A constant that depends on the advertisement interval: two masters that hear
	 * each other again have agreed on one after this time.
	 */
	int convergence_ms;
	/*
	 * An active node does not change its priority while this timer runs. It is
	 * started when this node was absent itself, or hears a master that outranks it,
	 * so that this node does not take the address from one that has stayed.
	 */
	int hold_down_ms;
	/*
	 * The configured priority of the last peer that was present. It breaks the tie
	 * when the last two nodes lose each other.
	 */
	uint8_t last_peer_priority;
	/* The caller sets this to this node's priority in the cluster file. */
	uint8_t configured;
	uint8_t priority; /* the result, which keepalived is to advertise */
	uint8_t present;  /* the number of peers that are not absent */
	/* This node has lost most nodes at once, and none of them is back. */
	bool is_cut_off;
};

/*
 * Call this at the start, and whenever the interval between advertisements changes. The
 * interval is in milliseconds.
 */
void stickiness_begin(struct stickiness *self, int interval);

/* Advances all timers by the time since the last call. */
void stickiness_pass(struct stickiness *self, struct stickiness_peer *peers,
    size_t count, int milliseconds);

/* Records a sign of life that the peer gives every second, such as a heartbeat. */
void stickiness_note_contact(struct stickiness_peer *peer);

/* Records an advertisement that keepalived accepts. `is_active` describes this node. */
void stickiness_note_advert(struct stickiness *self, struct stickiness_peer *peer,
    int priority, bool is_active);

/* Computes self->priority from what has been recorded. */
void stickiness_judge(struct stickiness *self, const struct stickiness_peer *peers,
    size_t count, bool is_active);

/* Returns the milliseconds until the next peer would count as absent, or INT_MAX. */
int stickiness_next_change(const struct stickiness_peer *peers, size_t count);

#endif
