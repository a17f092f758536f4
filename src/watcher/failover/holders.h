/*
 * Keeps two nodes from having the virtual IP at once when VRRP does not work between
 * them. A "holder" is any other machine that has the address.
 *
 * keepalived ignores advertisements that do not match its configuration, and never sees
 * those that a firewall drops. So a standby would elect itself beside a working active
 * node, for example while a new router ID or VRRP version is applied node by node. ARP
 * (or neighbour discovery, for IPv6) still works then, so the watcher, our daemon
 * beside keepalived, uses it to ask who has the address. This module evaluates the
 * answers, and sets `gives_way` if keepalived must go into the FAULT state.
 *
 * An answer alone is no reason to give way, or any misconfigured host could keep all
 * nodes from serving. A holder counts as a "rival" if all of this is true:
 *
 *  - It answers when asked who has the address, so it is not dead.
 *  - It announces the address every second by gratuitous ARP. A node does that only
 *    while its keepalived runs and its HAProxy works.
 *  - It is a node. Either it also answers for a peer's address, or it asks who has the
 *    virtual IP while it has that address itself, which no program but our watcher
 *    does.
 *
 * For example, cc1 is active, and at 0 s a firewall begins to drop its advertisements
 * to cc2. cc2's keepalived would elect itself at 2.5 s. At 1.6 s, after two thirds of
 * that time, cc2 begins to ask five times a second. cc1 answers and has gone on
 * announcing, so cc2 gives way, and the address stays where it is. Had cc1 lost power
 * instead, no answer would come, and cc2 would take over at the usual time.
 *
 * If both nodes are active already, one must resign, but they cannot negotiate. So each
 * waits for a time that depends on its rank, and resigns if the other is still there. A
 * node whose HAProxy has no server goes first, and otherwise the lower MAC address.
 *
 * The module does no I/O and reads no clock, so that tests/model can explore all its
 * states. vip_monitor.h sends the queries, and reports the packets. All times are
 * milliseconds.
 */
#ifndef CMONHA_FAILOVER_HOLDERS_H
#define CMONHA_FAILOVER_HOLDERS_H

#include <stdint.h>

#include "base/neighbour.h"

/* This many holders are tracked, and further ones are ignored. */
#define HOLDERS_MAX 6
/*
 * The interval between queries while there may be a rival. At other times the watcher
 * asks once a second.
 */
#define HOLDERS_ASK_MS 200

struct holder {
	unsigned char mac[MAC_LENGTH];
	bool is_node; /* the machine runs cmonha-ui */
	/*
	 * The machine answers for this node's own address too. It is a router with
	 * proxy ARP or another interface of this host, and so no real holder.
	 */
	bool is_echo;
	/*
	 * The address of the peer, present or former, that has this MAC address, or
	 * AF_UNSPEC if none is known.
	 */
	struct address address;
	/*
	 * The machine's answers to the latest query and to the one before, with a bit
	 * for each virtual IP.
	 */
	uint16_t answers[2];
	int announced; /* the time until its last announcement expires */
};

/* This structure starts zeroed. */
struct holders {
	struct holder at[HOLDERS_MAX];
	size_t count;
	unsigned char own_mac[MAC_LENGTH];
	int period; /* keepalived repeats its gratuitous ARP within this time */
	/*
	 * The time until the active node's advertisements count as missing. It is 0
	 * while this node receives none that keepalived accepts.
	 */
	int hearing;
	/*
	 * After a start, no announcement has been heard yet. Until this timer runs out,
	 * every machine that answers therefore counts as a rival.
	 */
	int doubt;
	int question;   /* the time until the next query, while `is_alert` is set */
	int contest;    /* how long this node and a rival have both been active, or 0 */
	bool is_alert;  /* there may be a rival, so queries are frequent */
	bool must_ask;  /* the next query is due at once */
	bool gives_way; /* the result: keepalived must go into the FAULT state */
};

/*
 * Call this when keepalived or the watcher starts, with the interval between
 * advertisements.
 */
void holders_begin(struct holders *holders, int interval);

/* Advances all timers by the time since the last call. */
void holders_pass(struct holders *holders, int milliseconds);

/*
 * Records an advertisement that keepalived accepts. keepalived holds an election after
 * `count` intervals without another.
 */
void
holders_note_advert(struct holders *holders, int priority, int interval, int count);

/*
 * Records that the machine with this MAC address has asked for, answered for or
 * announced the virtual IP with the index `vip`.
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
 * Sets `gives_way`, and returns whether it has changed. `serves` means that this node's
 * HAProxy has a server that is up.
 */
bool holders_judge(struct holders *holders, bool is_active, bool serves);

/* Returns the holder's virtual IPs, with a bit for each. */
unsigned holder_vips(const struct holder *holder);

#endif
