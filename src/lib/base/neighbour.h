/*
 * Which hosts of the same link answer for an address: ARP (RFC 826) for IPv4, neighbour
 * solicitation (RFC 4861) for IPv6. Needs CAP_NET_RAW; changes nothing on this host.
 */
#ifndef CMONHA_BASE_NEIGHBOUR_H
#define CMONHA_BASE_NEIGHBOUR_H

#include <stdbool.h>
#include <stddef.h>

#include "base/network.h"

#define MAC_LENGTH 6

struct neighbour_link {
	int fds[2]; /* ARP and ICMPv6; -1: none */
	int index;
};

/* An announcement is a gratuitous ARP, or an unsolicited neighbour advertisement. */
enum neighbour_kind { NEIGHBOUR_ASKS, NEIGHBOUR_ANSWERS, NEIGHBOUR_ANNOUNCES };

struct neighbour_message {
	enum neighbour_kind kind;
	struct address address;        /* that it is about; AF_UNSPEC: ignore it */
	unsigned char mac[MAC_LENGTH]; /* of its sender */
};

/* 0, or -1 with errno: EPERM, or ENOTSUP if the interface is not Ethernet. */
int neighbour_open(struct neighbour_link *link, const char *interface);
void neighbour_close(struct neighbour_link *link);

/*
 * Returns false if the interface is gone. The address is not kept in the link, because
 * that of a bond or a bridge can change at any time.
 */
bool neighbour_find_own_mac(
    const struct neighbour_link *link, unsigned char mac[static MAC_LENGTH]);

/*
 * Asks all hosts who has the target. `sender` is this host's address; NULL makes it a
 * probe, as RFC 5227 demands for an address that may be in use, and so does a sender
 * that this host lacks. An error is like a loss.
 */
void neighbour_ask(const struct neighbour_link *link, const struct address *target,
    const struct address *sender);

/* The next message that has arrived; false if there is none. */
bool
neighbour_receive(const struct neighbour_link *link, struct neighbour_message *message);

/* Waits for so long at most; whether a message has arrived. */
bool neighbour_wait(const struct neighbour_link *link, int milliseconds);

struct neighbour {
	struct address address;
	bool answered;
	unsigned char mac[MAC_LENGTH]; /* if it answered */
};

/*
 * Queries all of the list at once on the interface, every 200 ms, until all have
 * answered or the time is over. The first `probes` of the list are queried by probes,
 * the others from `sender`. 0, or -1 as neighbour_open().
 */
int neighbour_query(const char *interface, const struct address *sender,
    struct neighbour *list, size_t count, size_t probes, int milliseconds);

#endif
