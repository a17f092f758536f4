/*
 * Puts TCP handshakes on a link in the test's own network namespace. The interface t0
 * has routes to 10.0.0.0/24, fd00::/64 and 10.9.0.0/24, but no virtual IP, so the
 * kernel answers nothing and the test decides whom to admit.
 */
#ifndef CMONHA_UNIT_HANDSHAKES_H
#define CMONHA_UNIT_HANDSHAKES_H

#include <stdbool.h>
#include <stdint.h>

/* Returns false as own_network_enter() does. */
bool handshakes_enter(void);

/*
 * Sends a segment with a payload. It leaves t0 if the flags are SYN and ACK, and
 * otherwise arrives there.
 */
void handshakes_send(const char *client, const char *server, int port, uint8_t flags);

/* These send a SYN to 10.0.0.200 or fd00::200; the second also answers it. */
void handshakes_bar(const char *client, int port);
void handshakes_admit(const char *client, int port);

#endif
