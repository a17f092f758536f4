/*
 * Which other machines have the virtual IP, and whether this node must leave it to one
 * of them. Nodes with different cluster files ignore each other's advertisements, so
 * VRRP alone would let each of them have it.
 *
 * A holder is a rival if three things are true. It answers when asked who has the
 * address, so it is not dead. It announces the address every second, as keepalived
 * does only while it runs and its HAProxy works. And it is a node: a peer, or a machine
 * that asks for an address which it has itself, as none but a watcher does.
 *
 * Pure: vip_monitor.h tells it what happens on the link, and so does tests/model. Times
 * are milliseconds that are left.
 */
#ifndef CMONHA_WATCH_HOLDERS_H
#define CMONHA_WATCH_HOLDERS_H

#include <stdint.h>

#include "base/neighbour.h"

/* Further ones are ignored. */
#define HOLDERS_MAX 6
/* Between two questions while there may be a rival; otherwise it is a second. */
#define HOLDERS_ASK_MS 200

struct holder {
	unsigned char mac[MAC_LENGTH];
	bool is_node;
	bool is_echo;           /* it answers for this node's own address too */
	struct address address; /* as a peer, now or earlier; AF_UNSPEC: unknown */
	uint16_t answers[2];    /* to the last two questions: a bit per virtual IP */
	int announced;          /* until its last announcement is forgotten */
};

/* Zeroed at first. */
struct holders {
	struct holder at[HOLDERS_MAX];
	size_t count;
	unsigned char own_mac[MAC_LENGTH];
	int period;   /* within which keepalived repeats an announcement */
	int hearing;  /* until the active node is no longer heard */
	int doubt;    /* until every holder has had the time to announce itself */
	int question; /* until the next one, while alert */
	int contest;  /* since when this node and a rival are both active; 0: not */
	bool is_alert, must_ask;
	bool gives_way; /* the result */
};

/* keepalived or the watcher starts, with this interval between advertisements. */
void holders_begin(struct holders *holders, int interval);
void holders_pass(struct holders *holders, int milliseconds);

/* One that keepalived accepts, which elects after `count` intervals without another. */
void
holders_note_advert(struct holders *holders, int priority, int interval, int count);

/* What the machine with this MAC address says of the virtual IP with this index. */
void holders_note(struct holders *holders, enum neighbour_kind kind,
    const unsigned char *mac, size_t vip);

/* That machine answers for the address of a peer; NULL: for that of this node. */
void holders_identify(
    struct holders *holders, const unsigned char *mac, const struct address *peer);

/* Whether the caller must ask now who has the virtual IPs. It may set `must_ask`. */
bool holders_question_is_due(struct holders *holders, bool is_active);

/* Sets `gives_way`, and returns whether it has changed. `serves`: a server is up. */
bool holders_judge(struct holders *holders, bool is_active, bool serves);

/* The virtual IPs that it has, a bit for each. */
unsigned holder_vips(const struct holder *holder);

#endif
