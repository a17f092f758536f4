/*
 * One request along a way. Never waits, and has no time limit of its own. It verifies
 * no certificate, since it sends no secret and believes nothing but a status.
 */
#ifndef CMONHA_WATCH_WAY_PROBE_H
#define CMONHA_WATCH_WAY_PROBE_H

#include <openssl/ssl.h>

#include "watch/way_list.h"

/* How far it has come, whether it has ended there or still waits. */
enum way_stage {
	STAGE_UNUSED,
	STAGE_CONNECTING,
	STAGE_HANDSHAKE,
	STAGE_ASKED,
	STAGE_ANSWERED,
	STAGE_PASSED,
};

/* Zeroed at first. It must not be moved while it is open. */
struct way_probe {
	enum way_stage stage;
	bool is_open;
	int error;  /* errno of a connection that was not made */
	int status; /* of the answer; 0: it is no HTTP */

	enum way_kind kind;
	int fd, events;
	SSL *tls;
	SSL_SESSION **session;
};

/*
 * Begins at the way's address and port. `events` is an epoll(7) descriptor, whose
 * events point to the probe. `*session`, NULL at first, spares later probes of this way
 * most of their handshake; the caller frees it.
 */
void way_probe_begin(
    struct way_probe *probe, const struct way *way, int events, SSL_SESSION **session);

/* Call this after an event on the probe's socket. The caller ignores SIGPIPE. */
void way_probe_continue(struct way_probe *probe);

/* Closes it, if it is open, and keeps what it has found. */
void way_probe_end(struct way_probe *probe);

#endif
