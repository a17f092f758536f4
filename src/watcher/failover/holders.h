/*
 * Tracks which other machines have the virtual IP, and whether this node must leave it
 * to one of them. Nodes with different cluster files ignore each other's
 * advertisements, so VRRP alone would let each of them have it.
 *
 * A holder is a rival if three things are true. It answers when asked who has the
 * address, so it is not dead. It announces the address every second, as keepalived does
 * only while it runs and its HAProxy works. And it is a node: a peer, or a machine that
 * asks for an address which it has itself, as none but a watcher does.
 *
 * The functions are pure: vip_monitor.h reports what happens on the link, and so does
 * tests/model. Times are remaining milliseconds.
 */
#ifndef CMONHA_FAILOVER_HOLDERS_H
#define CMONHA_FAILOVER_HOLDERS_H

#include <stdint.h>

#include "base/neighbour.h"

/* Further holders are ignored. */
#define HOLDERS_MAX 6
/*
 * This is the interval between queries while there may be a rival; otherwise it is a
 * second.
 */
#define HOLDERS_ASK_MS 200

struct holder {
	unsigned char mac[MAC_LENGTH];
	bool is_node;
	bool is_echo;           /* it answers for this node's own address too */
	struct address address; /* its present or former peer address, or AF_UNSPEC */
	/* The answers to the last two queries have a bit per virtual IP. */
	uint16_t answers[2];
	int announced; /* time until its last announcement expires */
};

/* This structure starts zeroed. */
struct holders {
	struct holder at[HOLDERS_MAX];
	size_t count;
	unsigned char own_mac[MAC_LENGTH];
	int period;   /* keepalived repeats an announcement within this time */
	int hearing;  /* time until the active node counts as silent */
	int doubt;    /* time left for every holder to announce itself */
	int question; /* time until the next query, while alert */
	int contest;  /* how long this node and a rival have both been active, or 0 */
	bool is_alert, must_ask;
	bool gives_way; /* the result */
};

/*
 * Call this when keepalived or the watcher starts, with the interval between
 * advertisements.
 */
void holders_begin(struct holders *holders, int interval);
void holders_pass(struct holders *holders, int milliseconds);

/*
 * Records an advertisement that keepalived accepts. keepalived holds an election after
 * `count` intervals without another.
 */
void
holders_note_advert(struct holders *holders, int priority, int interval, int count);

/*
 * Records what the machine with this MAC address says of the virtual IP with this
 * index.
 */
void holders_note(struct holders *holders, enum neighbour_kind kind,
    const unsigned char *mac, size_t vip);

/*
 * Records that the machine with this MAC address answers for the address of `peer`, or
 * for this node's address if `peer` is NULL.
 */
void holders_identify(
    struct holders *holders, const unsigned char *mac, const struct address *peer);

/*
 * Returns whether it is time to ask who has the virtual IPs. The caller may set
 * `must_ask` to force a query.
 */
bool holders_question_is_due(struct holders *holders, bool is_active);

/*
 * Sets `gives_way`, and returns whether it has changed. `serves` means that a server is
 * up.
 */
bool holders_judge(struct holders *holders, bool is_active, bool serves);

/* Returns the holder's virtual IPs, with a bit for each. */
unsigned holder_vips(const struct holder *holder);

#endif
