/*
 * Finds out whether users try in vain to connect to the virtual IP on this node, from
 * the handshakes of syn_capture.h. A client that is turned away may also be a stranger
 * whom the firewall bars on purpose. It therefore counts as a user only if it has been
 * admitted before, or if nobody else gets in either.
 */
#ifndef CMONHA_WATCH_ARRIVALS_H
#define CMONHA_WATCH_ARRIVALS_H

#include "watch/syn_capture.h"

/* A further client replaces the one that has been silent for longest. */
#define ARRIVALS_MAX 128

/* One client at one port. The times are values of `second` below; 0 means never. */
struct arrival {
	struct address client;
	int port;
	int tried, failing_since;
	int failures;      /* the number of seconds with an unanswered SYN */
	int limited_until; /* a connection limit would explain a failure until then */
	bool is_waiting;   /* a SYN of this second has had no answer */
	bool was_admitted, lacks_route;
};

/* This structure starts zeroed, and is reset when the virtual IP leaves. */
struct arrivals {
	int second; /* counts from 1 while this node is active */
	int fd;
	char settings[16]; /* those for which the socket was opened */
	struct arrival at[ARRIVALS_MAX];
	size_t count;
	/* When a client was last admitted, and when one from another network. */
	int admitted, admitted_remote;

	bool are_in_vain;
	struct address unroutable; /* a user who tries in vain, and has no route */
};

/*
 * Call this once a second while the node is active. `bars_peers` says that the other
 * nodes cannot connect to it.
 */
void arrivals_tick(
    struct arrivals *arrivals, const struct cluster *cluster, bool bars_peers);

/* Closes the socket and forgets all clients. */
void arrivals_reset(struct arrivals *arrivals);

#endif
