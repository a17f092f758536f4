/*
 * Finds out whether users try in vain to connect to the virtual IP on this node, from
 * the handshakes of syn_capture.h. A client that is turned away may also be a stranger
 * whom the firewall bars on purpose. It therefore counts as a user only if it has been
 * admitted before, or if nobody else gets in either.
 *
 * A port closes for everybody at the same moment, whereas a per-source connection limit
 * bars one source after the other. Clients would meet such a limit on any node,
 * so a failure does not count if the order of the handshakes points to one.
 *
 * Nor is a client a user if a route bars it, or if no node has a route to it.
 *
 * One handover can still be caused by a client that reaches the limit at the same
 * moment as the nodes, or by a barred stranger while the nodes are barred.
 */
#ifndef CMONHA_PROBES_ARRIVALS_H
#define CMONHA_PROBES_ARRIVALS_H

#include "failover/own_network.h"
#include "probes/syn_capture.h"

/* A further client replaces the one that has been silent for longest. */
#define ARRIVALS_MAX 128

/* One source at one port. The times are values of `second` below; 0 means never. */
struct arrival {
	struct address client;
	int port;
	bool is_node;
	int tried, failing_since;
	int failures;    /* the number of seconds with an unanswered SYN */
	bool is_waiting; /* a SYN of this second has had no answer */
	enum route route;
	/* When the peers were last asked for a route to it, and when one last had one.
	 */
	int asked, routed_elsewhere;
	/*
	 * These are the numbers of its last SYN-ACK, and of its first SYN after that.
	 */
	uint64_t admitted_at, barred_at;
	int busy_until;       /* a limit may count its connections until then */
	bool was_busy;        /* that was so when it was barred */
	bool outlasted_nodes; /* it was last admitted while the nodes were barred */
	bool is_excused;      /* its failures do not show a closed port */
};

/* This structure starts zeroed, and is reset when the virtual IP leaves. */
struct arrivals {
	int second; /* counts from 1 while this node is active */
	uint64_t packets;
	int fd;
	char settings[16]; /* those for which the socket was opened */
	struct arrival at[ARRIVALS_MAX];
	size_t count;
	/* When a client was last admitted, and when one from another network. */
	int admitted, admitted_remote;

	/* No attempt has come since the takeover, except early, answered ones of nodes.
	 */
	bool is_unvisited;
	bool are_in_vain;
	struct address unroutable; /* a user who tries in vain, and has no route */
	struct address question;   /* the peers are asked for a route to this client */
};

/*
 * Call this once a second while the node is active. `bars_peers` says that the other
 * nodes cannot connect to it.
 */
void arrivals_tick(struct arrivals *arrivals, const struct cluster *cluster,
    const struct local_addresses *addresses, bool bars_peers);

/* Call this instead on a standby, since users connect at the moment of a takeover. */
void arrivals_stand_by(struct arrivals *arrivals, const struct cluster *cluster);

/* Notes that a peer has a route to the client. */
void arrivals_note_route(struct arrivals *arrivals, const struct address *client);

/* Closes the socket and forgets all clients. */
void arrivals_reset(struct arrivals *arrivals);

#endif
