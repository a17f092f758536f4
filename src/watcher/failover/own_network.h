/*
 * This node's own address and the interface of the virtual IP, as the kernel has them
 * now. rtnetlink(7) says that something changed; what it is, is then looked up, but for
 * a loss of the carrier, which may be over by then.
 */
#ifndef CMONHA_FAILOVER_OWN_NETWORK_H
#define CMONHA_FAILOVER_OWN_NETWORK_H

#include <stdbool.h>

#include "base/network.h"
#include "cluster/cluster.h"
#include "failover/settings.h"
#include "vrrp/vrrp_instance.h"

struct own_network {
	int fd;           /* -1: the kernel reports no changes; see own_network_open */
	bool has_address; /* the node's own address is on one of its interfaces */
	bool has_vip;     /* and one of the virtual IPs */
	unsigned number;  /* of the interface, 0: it does not exist */
	bool is_running;  /* the interface is up and has a carrier */
	bool was_down;    /* it had none for a moment since the caller reset this */
};

/*
 * Subscribes to changes. Without them the caller's regular looks must do; then there is
 * a message. Nothing is known until the first look.
 */
void own_network_open(struct own_network *network);

/* Reads what the kernel has reported; returns whether it is time to look again. */
bool own_network_changed(struct own_network *network);

/* If that fails there is a message, and what is known is unchanged. */
void own_network_look(struct own_network *network, const struct settings *settings,
    const struct vrrp_addresses *vips);

enum route {
	ROUTE_EXISTS,
	ROUTE_MISSING,
	ROUTE_BARS, /* it is of the type unreachable, prohibit or blackhole */
};

/* Looks up the route from the virtual IP to the client. Sends nothing. */
enum route
own_network_find_route(const struct cluster *cluster, const struct address *client);

enum connection_state {
	CONNECTION_PENDING = 1 << 0, /* another user than the caller is opening it */
	CONNECTION_STUCK = 1 << 1,   /* it is established, and keeps retransmitting */
	/* It is in use or has TCP keep-alive, which that of the measurement lacks. */
	CONNECTION_ALIVE = 1 << 2,
};

/* Returns the set of the states that this host's connections to that port have. */
unsigned own_network_find_connections(const struct address *server, int port);

/*
 * Whether what apply found is no longer so: the node has its address, but the interface
 * of the virtual IPs has none, or one of them needs another prefix length than
 * keepalived has `loaded`.
 */
bool own_network_has_moved(const struct local_addresses *addresses,
    const struct settings *settings, const struct cluster *cluster,
    const struct vrrp_addresses *loaded);

#endif
