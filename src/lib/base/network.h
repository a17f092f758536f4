/*
 * The addresses of this host, and connections with a deadline.
 */
#ifndef CMONHA_BASE_NETWORK_H
#define CMONHA_BASE_NETWORK_H

#include <net/if.h>
#include <stddef.h>

#include "base/address.h"
#include "base/clock.h"

/* Addresses beyond these are ignored, with a message. */
#define LOCAL_ADDRESSES_MAX 4096

struct local_address {
	char interface[IF_NAMESIZE];
	struct prefix prefix; /* the address with the length of its subnet */
	bool has_link;
};

struct local_addresses {
	struct local_address at[LOCAL_ADDRESSES_MAX];
	size_t count;
};

/* The addresses of this host, loopback included. 0, or -1 after a message. */
int network_local_addresses(struct local_addresses *addresses);

/* Whether this host has the address now; and the same by network_find_held(). */
bool network_has(const struct address *address);
bool network_holds(const struct address *vip);

/*
 * Returns whether connections can be made from this address of the host: it is on an
 * interface that has a link, and it is not tentative.
 */
bool network_can_use(const struct address *address);

/* Returns whether this host has the address, but on another interface than that. */
bool network_is_elsewhere(const struct address *address, const char *interface);

/* The entry with this address, or NULL. */
const struct local_address *
network_find(const struct local_addresses *addresses, const struct address *address);

/*
 * The same of a virtual IP. One that lingers on lo while it is handed over to another
 * host (vrrp/handover.h) is not held any more.
 */
const struct local_address *
network_find_held(const struct local_addresses *addresses, const struct address *vip);
bool network_lingers(const char *interface, const struct address *vip);

/*
 * Whether a subnet of this host contains both addresses. Unlike the cluster file, that
 * tells the prefix length which is in force.
 */
bool network_is_in_subnet(const struct local_addresses *addresses,
    const struct address *vip, const struct address *other);

/*
 * Whether a route of this host, in any table but the local one, reaches the address on
 * that interface without a gateway. True too if the list of routes is cut short,
 * because callers object only to an address that is certainly not reached.
 */
bool network_is_on_link(const char *interface, const struct address *address);

/*
 * Whether a route of this host, in any table, has it as its gateway there: 1, 0, or -1
 * if that is unknown, because the list of routes is cut short.
 */
int network_find_gateway(const char *interface, const struct address *address);

/* A connected TCP socket, close-on-exec and non-blocking; or -1 with errno. */
int network_connect(const struct address *address, int port, clock_ms_t deadline);

/* Whether that succeeds within so long; if not, errno says why. */
bool network_accepts(const struct address *address, int port, int milliseconds);

/* The same from this host's address `source`; NULL lets the kernel choose one. */
bool network_accepts_from(const struct address *source, const struct address *address,
    int port, int milliseconds);

/*
 * Begins to connect, from this host's address `source` (NULL: any): a TCP socket,
 * close-on-exec and non-blocking, that polls as writable when it is connected or
 * refused (connect(2), EINPROGRESS); or -1 with errno.
 */
int network_begin_connect(
    const struct address *source, const struct address *address, int port);

/*
 * How that has ended, when the socket polls as writable: 0, or -1 with errno. To be
 * asked once, since the kernel forgets the error.
 */
int network_finish_connect(int fd);

/*
 * Whether frames pass between `own` and one of the hosts, in both directions: it
 * accepts or refuses a connection within NETWORK_REACH_MS. After a link came up, a
 * switch may forward none for NETWORK_FORWARDS_MS (spanning tree, LACP); hosts that
 * cannot be reached for longer are taken for off.
 */
#define NETWORK_REACH_MS    200
#define NETWORK_FORWARDS_MS 5000
bool network_reaches_any(
    const struct address *own, const struct address *hosts, size_t count, int port);

/* The same as network_connect() for a Unix stream socket. ENAMETOOLONG: see unix(7). */
int network_connect_path(const char *path, clock_ms_t deadline);

#endif
