/*
 * What the watchers of the proxies tell each other once a second, without being asked.
 *
 * It is needed when the nodes cannot connect to each other, so it uses no connection.
 * One copy goes to each peer in IP protocol 112, which every network that carries VRRP
 * lets through. Another is broadcast on the link beside ARP, where the rules of a
 * node's IP firewall do not apply. Like VRRP and ARP, neither is authenticated. Never
 * waits.
 */
#ifndef CMONHA_WATCH_HEARTBEAT_H
#define CMONHA_WATCH_HEARTBEAT_H

#include <stdint.h>

#include "cluster/cluster.h"

/* The users' ports that proxies try at each other, as bits: by default 81 and 10002. */
enum entry_port { ENTRY_FORWARD = 1 << 0, ENTRY_REDIRECTED = 1 << 1 };

/* A heartbeat counts for so many seconds, so that one may be lost. */
#define HEARTBEAT_LIFE 3

/* The format on the wire. A later version may append members. */
struct heartbeat {
	/* VRRP version 3 with an unassigned type, and router ID 0, which routers
	 * ignore. */
	uint8_t type, router_id;
	uint8_t sender;    /* its number in the cluster file, from 0 */
	uint8_t standing;  /* see impairment.h */
	char settings[16]; /* of its cluster file; nodes with others ignore it */
	/* The rest has a bit for each entry port. */
	uint8_t offered; /* its HAProxy answers the peers' probes there */
	uint8_t reached; /* a peer gets through there */
	uint8_t passed[NODES_MAX], failed[NODES_MAX]; /* its own probes, by node */
};

/* Zeroed at first. */
struct heartbeats {
	char settings[16];
	uint8_t self;
	size_t count;                   /* of nodes */
	struct heartbeat at[NODES_MAX]; /* by node; zeroed while that is silent */
	int life[NODES_MAX];
};

/*
 * Call this once a second. It forgets heartbeats that are old, or that belong to
 * another cluster file.
 */
void heartbeats_tick(struct heartbeats *heartbeats, const struct cluster *cluster,
    const struct node *self);

/* Takes a packet. False if it is no heartbeat of a peer. */
bool heartbeats_note(struct heartbeats *heartbeats, const void *bytes, size_t length);

/* This node's, with all but `standing`, `offered`, `passed` and `failed`. */
struct heartbeat heartbeats_make_own(const struct heartbeats *heartbeats);

/*
 * Whether every peer that tries an entry port of this node fails, although the same
 * port of another proxy is reached. A firewall that keeps all nodes from all such ports
 * therefore accuses nobody.
 */
bool heartbeats_show_unreachable(const struct heartbeats *heartbeats);

/* The copy on the link. The socket does not block; -1 with errno. */
int heartbeat_open_link(unsigned interface);
void heartbeat_broadcast(int fd, unsigned interface, const struct heartbeat *heartbeat);

#endif
