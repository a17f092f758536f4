/*
 * The TCP sockets of this host that listen, by sock_diag(7). No connection is made, so
 * that the listening programs neither notice nor log it. Needs no privileges.
 */
#ifndef CMONHA_BASE_LISTENER_H
#define CMONHA_BASE_LISTENER_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/address.h"

struct listener {
	struct address address; /* that it is bound to */
	bool is_any;            /* that is all zeros: any address of its family */
	bool is_dual;           /* any IPv6 address, and any IPv4 address too */
	int port;
	uid_t user;     /* who made the socket, not who uses it now */
	unsigned inode; /* as in the links of /proc/PID/fd */
	/*
	 * The control group (cgroups(7), version 2) of the process that made it, which
	 * for systemd is the service; 0 before Linux 5.9 and with version 1.
	 */
	uint64_t group;
};

/* Zeroed: none. */
struct listeners {
	struct listener *at;
	size_t count;
	int fd; /* to the kernel, kept for the next time; 0: none */
};

/* Replaces the list by that of now; what the kernel does not report is not in it. */
void listeners_read(struct listeners *listeners);
void listeners_free(struct listeners *listeners);

/*
 * Whether it accepts connections to the address on that port: bound to it, or to any.
 * With AF_UNSPEC: bound to whichever address, of either family.
 */
bool listener_accepts(
    const struct listener *listener, const struct address *address, int port);

/* Whether one of them does. */
bool listeners_accept(
    const struct listeners *listeners, const struct address *address, int port);

/* The same for this moment, where one question is all there is. */
bool listener_is_there(const struct address *address, int port);

/* The same, and all such listeners are of that user. */
bool listener_is_of_user(const struct address *address, int port, uid_t user);

/* How many services listen on the port, on any address of either family. */
size_t listeners_count_services(const struct listeners *listeners, int port);

#endif
