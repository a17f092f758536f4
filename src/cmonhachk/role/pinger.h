/*
 * A pinger pings one controller repeatedly, however long it takes to reply. It owns
 * the open pings and the outcome of the last one, and distinguishes a slow controller
 * from a host that is not responding by what TCP has acknowledged. It never decides
 * when to ping, and never waits: the caller runs the CURLM handle.
 */
#ifndef CMONHA_ROLE_PINGER_H
#define CMONHA_ROLE_PINGER_H

#include "clustercontrol/rpc.h"

#define PINGER_SOCKETS_MAX 4

/* Another socket may reuse the descriptor, but the kernel never repeats a cookie. */
struct known_socket {
	int fd;
	uint64_t cookie; /* 0 if the entry is free */
};

struct pinger {
	CURLM *multi;
	const struct endpoint *endpoints; /* the next is tried if one refuses */
	size_t count, at;
	struct transfer ping, hedge;
	struct known_socket sockets[PINGER_SOCKETS_MAX];
	/* Until when TCP acknowledgements show that the host is up, or NEVER. */
	clock_ms_t heard_until;

	/* The outcome of the last ping, which stays while the next one is open. */
	struct reply reply;
	size_t replied_at;       /* the index of the endpoint */
	clock_ms_t asked, ended; /* NEVER until a ping has ended */
	int took;                /* the duration of the last ping that got a response */
	int new_connections;     /* how many replies in a row needed a new connection */
	unsigned long pings, pings_ms;
};

void pinger_init(struct pinger *pinger, CURLM *multi);
void pinger_clear(struct pinger *pinger);

/* Begins a ping, unless one is open or the last began less than `pace` ago. */
void pinger_ping(
    struct pinger *pinger, const struct endpoint *endpoints, size_t count, int pace);

/* Aborts the open ping and forgets the last outcome, since the endpoints change. */
void pinger_reset(struct pinger *pinger);

/* Aborts the open ping, and records `reply` as its outcome. */
void pinger_fail(struct pinger *pinger, const struct reply *reply);

enum pinger_event { PINGER_FOREIGN, PINGER_GOES_ON, PINGER_OUTCOME };

/* Handles a finished transfer, which need not belong to this pinger. */
enum pinger_event pinger_finish(struct pinger *pinger, const struct transfer *ended);

/*
 * Reads the TCP state, and hedges or retries the open ping. Call this after libcurl has
 * run. Returns whether the ping was retried because the host is not responding.
 */
bool pinger_tend(struct pinger *pinger);

/* Returns when the open ping began, or NEVER if there is none. */
clock_ms_t pinger_open_since(const struct pinger *pinger);

/* Returns how long the last reply took, or the open ping's age if that is greater. */
int pinger_reply_ms(const struct pinger *pinger, clock_ms_t now);

/* Returns whether the controller closes its connection after each reply. */
bool pinger_closes(const struct pinger *pinger);

#endif
