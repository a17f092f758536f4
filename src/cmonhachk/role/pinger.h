/*
 * A pinger tests one "controller", which is ClusterControl's daemon cmon (CMON) on some
 * node. It sends "pings", one after the other, and keeps the outcome of the last. A
 * ping is an HTTP request to the controller's RPC interface, and not ICMP. Our daemon
 * cmonhachk uses the outcomes to answer HAProxy's health checks.
 *
 * No single time limit suits a ping. A busy controller may need 10 s to reply, and must
 * not lose its users for that. But a host that has lost power must be noticed within a
 * second. So a ping stays open for 10.2 s, while cmonhachk goes on answering HAProxy
 * from the previous reply (probe.h). Meanwhile the pinger reads from TCP whether the
 * host is still there: a running kernel acknowledges the request, and then a keep-alive
 * every second, however slow the controller is.
 *
 * For example, cc1 pings the controller of cc2 at 10:00:00.0.
 *
 *  - If that controller is busy, the acknowledgements keep arriving, and cc2 counts as
 *    present until the reply comes at 10:00:04. From 10:00:01 on, a second ping runs
 *    beside the first, in case only the first is stuck. That "hedge" is renewed every
 *    second, and the first reply of CMON to either ping counts.
 *  - If cc2 has lost power, nothing is acknowledged. At about 10:00:00.8 the pinger
 *    gives that ping up and starts another, because TCP would retransmit ever more
 *    rarely, and so notice the return of cc2 late.
 *
 * The caller decides when to ping. No function waits: each only starts libcurl
 * transfers or handles their results, and the caller runs the CURLM handle. Times are
 * those of the monotonic clock_now(), and NEVER stands for a time that is not set.
 */
#ifndef CMONHA_ROLE_PINGER_H
#define CMONHA_ROLE_PINGER_H

#include "clustercontrol/rpc.h"

/* A pinger watches at most this many open sockets. */
#define PINGER_SOCKETS_MAX 4

/*
 * A socket that libcurl has opened for a ping. Another socket may later get the same
 * descriptor, so it is recognized by its SO_COOKIE, which the kernel never repeats.
 */
struct known_socket {
	int fd;
	/* The cookie is 0 if this entry is free. */
	uint64_t cookie;
};

struct pinger {
	/* This is the caller's libcurl handle, which runs the pings. */
	CURLM *multi;
	/*
	 * These are the controller's `count` addresses. A ping begins with the first,
	 * and goes on to the next if one refuses the connection. `at` is the index of
	 * the address that is being tried.
	 */
	const struct endpoint *endpoints;
	size_t count, at;
	/* `ping` is the regular ping, and `hedge` runs beside it when it is overdue. */
	struct transfer ping, hedge;
	/* The pinger reads TCP's acknowledgements from these sockets of its pings. */
	struct known_socket sockets[PINGER_SOCKETS_MAX];
	/*
	 * The controller's host counts as up until this time, because its kernel has
	 * recently acknowledged a packet. It is NEVER before the first such packet.
	 */
	clock_ms_t heard_until;

	/* This is the outcome of the last ping. It stays while the next one is open. */
	struct reply reply;
	/* The last outcome came from the endpoint with this index. */
	size_t replied_at;
	/* The last finished ping began and ended at these times; NEVER before that. */
	clock_ms_t asked, ended;
	/* The last ping that got a response took this many milliseconds. */
	int took;
	/*
	 * This many replies in a row have needed a new connection. The count stops at
	 * 2, at which pinger_closes() returns true.
	 */
	int new_connections;
	/*
	 * These count all pings and their total duration in milliseconds, for the
	 * metrics.
	 */
	unsigned long pings, pings_ms;
};

/* These functions set up the structure, and free its transfers. */
void pinger_init(struct pinger *pinger, CURLM *multi);
void pinger_clear(struct pinger *pinger);

/*
 * Begins a ping, unless one is open or the last began less than `pace` milliseconds
 * ago. The `count` endpoints must stay valid while the ping is open.
 */
void pinger_ping(
    struct pinger *pinger, const struct endpoint *endpoints, size_t count, int pace);

/*
 * Aborts the open ping and forgets the last outcome. Call this when the port changes.
 */
void pinger_reset(struct pinger *pinger);

/*
 * Aborts any open ping, and records `reply` as the outcome in its place. This is for a
 * caller that knows that the controller must not be pinged.
 */
void pinger_fail(struct pinger *pinger, const struct reply *reply);

/* What a finished transfer means for a pinger. */
enum pinger_event {
	PINGER_FOREIGN, /* The transfer is not one of this pinger's. */
	PINGER_GOES_ON, /* The ping is still open, or has gone to the next endpoint. */
	PINGER_OUTCOME, /* The ping has ended, and `reply` has its outcome. */
};

/* Handles a finished transfer, which need not belong to this pinger. */
enum pinger_event pinger_finish(struct pinger *pinger, const struct transfer *ended);

/*
 * Reads the TCP state, and starts a hedge or repeats the open ping if that is due. Call
 * this after libcurl has run. Returns whether the ping was repeated because the host is
 * not responding.
 */
bool pinger_tend(struct pinger *pinger);

/* Returns when the open ping began, or NEVER if there is none. */
clock_ms_t pinger_open_since(const struct pinger *pinger);

/*
 * Returns how many milliseconds the last reply took, or the open ping's age if that is
 * greater.
 */
int pinger_reply_ms(const struct pinger *pinger, clock_ms_t now);

/*
 * Returns whether the controller closes its connection after each reply. Each ping then
 * costs it a TLS handshake, so the callers ping less often.
 */
bool pinger_closes(const struct pinger *pinger);

#endif
