/*
 * One controller that is pinged again and again, however long it takes to reply. Owns
 * the open pings and the outcome of the last one, and tells a slow controller from a
 * silent host by what TCP has acknowledged. Never decides when to ping, and never
 * waits: the caller runs the CURLM handle.
 */
#ifndef CMONHA_PROBE_CONTACT_H
#define CMONHA_PROBE_CONTACT_H

#include "probe/rpc.h"

#define CONTACT_SOCKETS_MAX 4

/* A number alone may be another socket's by now; the kernel never repeats a cookie. */
struct known_socket {
	int fd;
	uint64_t cookie; /* 0: the place is free */
};

struct contact {
	CURLM *multi;
	const struct endpoint *endpoints; /* the next is tried if one refuses */
	size_t count, at;
	struct transfer ping, hedge;
	struct known_socket sockets[CONTACT_SOCKETS_MAX];
	clock_ms_t heard_until; /* by its host's acknowledgements; or NEVER */

	/* The outcome of the last ping, which stays while the next one is open. */
	struct reply reply;
	size_t replied_at;       /* the index of the endpoint */
	clock_ms_t asked, ended; /* NEVER: none has ended yet */
	int took;                /* the last one that got a response */
	int new_connections;     /* so many replies in a row needed one */
	unsigned long pings, pings_ms;
};

void contact_init(struct contact *contact, CURLM *multi);
void contact_clear(struct contact *contact);

/* Begins a ping, unless one is open or the last began less than `pace` ago. */
void contact_ping(
    struct contact *contact, const struct endpoint *endpoints, size_t count, int pace);

/* Aborts the open ping, and takes this for its outcome. */
void contact_fail(struct contact *contact, const struct reply *reply);

enum contact_event { CONTACT_FOREIGN, CONTACT_GOES_ON, CONTACT_OUTCOME };

/* Takes the end of a transfer, which may be another's. */
enum contact_event
contact_finish(struct contact *contact, const struct transfer *ended);

/*
 * To be called after libcurl has worked: listens to TCP, and hedges or repeats the open
 * ping. Returns whether it was repeated because the host is silent.
 */
bool contact_tend(struct contact *contact);

/* When the open ping began; NEVER if there is none. */
clock_ms_t contact_open_since(const struct contact *contact);

/* How long the controller takes: for its last reply, or already for the next. */
int contact_reply_ms(const struct contact *contact, clock_ms_t now);

/* Whether it closes its connection after each reply. */
bool contact_closes(const struct contact *contact);

#endif
