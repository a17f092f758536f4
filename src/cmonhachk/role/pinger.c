#include "role/pinger.h"

#include <netinet/tcp.h>
#include <sys/param.h>

#include "clustercontrol/timing.h"

/*
 * TCP's state is read only once a ping has this age. Before that, the request may not
 * have been sent, and would look as if it were acknowledged.
 */
#define SENT_MS 50

void
pinger_init(struct pinger *pinger, CURLM *multi)
{
	*pinger = (struct pinger){.multi = multi,
	    .heard_until = NEVER,
	    .reply = rpc_reply_none(REASON_TIME_OUT),
	    .asked = NEVER,
	    .ended = NEVER};
}

void
pinger_clear(struct pinger *pinger)
{
	transfer_clear(&pinger->ping);
	transfer_clear(&pinger->hedge);
}

/* Returns the number by which the kernel identifies a socket, or 0 if `fd` is none. */
static uint64_t
cookie_of(int fd)
{
	uint64_t cookie = 0;
	socklen_t length = sizeof(cookie);

	getsockopt(fd, SOL_SOCKET, SO_COOKIE, &cookie, &length);
	return cookie;
}

static bool
is_open(const struct known_socket *known)
{
	return known->cookie && known->cookie == cookie_of(known->fd);
}

/*
 * Remembers a socket that libcurl has just opened. libcurl reports neither the socket
 * of a running transfer nor every socket that it closes, so the pinger keeps a list.
 */
static int
note_socket(void *context, curl_socket_t opened, curlsocktype purpose)
{
	struct pinger *pinger = context;

	(void)purpose;
	FOR_EACH_OF (known, pinger->sockets)
		if (!is_open(known)) {
			*known = (struct known_socket){opened, cookie_of(opened)};
			break;
		}
	return CURL_SOCKOPT_OK;
}

static void
start(struct pinger *pinger, struct transfer *transfer, int milliseconds)
{
	CURL *easy = rpc_prepare(
	    transfer, &pinger->endpoints[pinger->at], RPC_PING, milliseconds);

	curl_easy_setopt(easy, CURLOPT_SOCKOPTFUNCTION, note_socket);
	curl_easy_setopt(easy, CURLOPT_SOCKOPTDATA, pinger);
	curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
	curl_easy_setopt(easy, CURLOPT_TCP_KEEPIDLE, 1L);
	curl_easy_setopt(easy, CURLOPT_TCP_KEEPINTVL, 1L);
	transfer_start(transfer, pinger->multi);
	pinger->pings++;
}

void
pinger_ping(
    struct pinger *pinger, const struct endpoint *endpoints, size_t count, int pace)
{
	if (pinger->ping.running || clock_now() < pinger->asked + pace)
		return;
	pinger->endpoints = endpoints;
	pinger->count = count;
	pinger->at = 0;
	start(pinger, &pinger->ping, REPLY_MS);
}

static void
cancel(struct pinger *pinger)
{
	transfer_cancel(&pinger->ping);
	transfer_cancel(&pinger->hedge);
}

void
pinger_reset(struct pinger *pinger)
{
	cancel(pinger);
	pinger->reply = rpc_reply_none(REASON_TIME_OUT);
	pinger->asked = pinger->ended = NEVER;
}

/* Ends the open pings, and records the outcome of the one that began at `asked`. */
static void
conclude(struct pinger *pinger, const struct reply *reply, clock_ms_t asked)
{
	cancel(pinger);
	pinger->reply = *reply;
	pinger->replied_at = pinger->at;
	pinger->asked = asked;
	pinger->ended = clock_now();
	pinger->pings_ms += (unsigned long)(pinger->ended - asked);
	if (reply->has_response)
		pinger->took = (int)(pinger->ended - asked);
	else
		pinger->new_connections = 0;
}

void
pinger_fail(struct pinger *pinger, const struct reply *reply)
{
	conclude(pinger, reply, clock_now());
}

enum pinger_event
pinger_finish(struct pinger *pinger, const struct transfer *ended)
{
	struct reply reply;
	long connections = 0;

	if (ended != &pinger->ping && ended != &pinger->hedge)
		return PINGER_FOREIGN;
	reply = rpc_result(ended);
	/* A busy controller may turn the hedge away, and still reply to the ping. */
	if (ended == &pinger->hedge && !reply.is_from_cmon)
		return PINGER_GOES_ON;
	if (reply.reason == REASON_REFUSED && pinger->at + 1 < pinger->count) {
		pinger->at++;
		start(pinger, &pinger->ping, REPLY_MS);
		return PINGER_GOES_ON;
	}
	curl_easy_getinfo(ended->easy, CURLINFO_NUM_CONNECTS, &connections);
	pinger->new_connections = connections ? MIN(pinger->new_connections + 1, 2) : 0;
	conclude(pinger, &reply, ended->started);
	return PINGER_OUTCOME;
}

/*
 * Extends `heard_until` by the last acknowledgement on any of the pinger's sockets.
 * Returns whether any of them is connected.
 */
static bool
listen_to_tcp(struct pinger *pinger, clock_ms_t now)
{
	bool is_connected = false;

	FOR_EACH_OF (known, pinger->sockets) {
		struct tcp_info info;
		socklen_t length = sizeof(info);
		clock_ms_t until;

		if (!is_open(known) ||
		    getsockopt(known->fd, IPPROTO_TCP, TCP_INFO, &info, &length) < 0 ||
		    info.tcpi_state == TCP_SYN_SENT || info.tcpi_state == TCP_CLOSE)
			continue;
		is_connected = true;
		until = now - info.tcpi_last_ack_recv +
			(info.tcpi_unacked ? PEER_MEMORY_MS : ACKNOWLEDGED_MS);
		pinger->heard_until = MAX(pinger->heard_until, until);
	}
	return is_connected;
}

bool
pinger_tend(struct pinger *pinger)
{
	clock_ms_t now = clock_now(), age = now - pinger->ping.started;
	bool is_lost;

	if (!pinger->ping.running || age < SENT_MS)
		return false;
	is_lost = listen_to_tcp(pinger, now)
		      ? age >= UNHEARD_MS && now >= pinger->heard_until
		      : age >= PING_CONNECT_MS;
	if (is_lost) {
		cancel(pinger);
		start(pinger, &pinger->ping, REPLY_MS);
	} else if (age >= MAX(HEDGE_MS, 2 * pinger->took) && !pinger->hedge.running &&
		   now - pinger->hedge.started >= HEDGE_MS) {
		start(pinger, &pinger->hedge, HEDGE_MS);
	}
	return is_lost;
}

clock_ms_t
pinger_open_since(const struct pinger *pinger)
{
	return pinger->ping.running ? pinger->ping.started : NEVER;
}

int
pinger_reply_ms(const struct pinger *pinger, clock_ms_t now)
{
	int open = pinger->ping.running ? (int)(now - pinger->ping.started) : 0;

	return MAX(pinger->took, open);
}

/* One new connection proves nothing, because the first ping always needs one. */
bool
pinger_closes(const struct pinger *pinger)
{
	return pinger->new_connections > 1;
}
