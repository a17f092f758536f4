/*
 * A network namespace of the test's own, so that it can have interfaces, addresses and
 * neighbours which this host has not. It goes away with the test's process.
 */
#ifndef CMONHA_UNIT_OWN_NETWORK_H
#define CMONHA_UNIT_OWN_NETWORK_H

#include <stdbool.h>

#include "base/address.h"
#include "base/log.h"

/* For an ordinary user, who keeps the same IDs in it and may create other namespaces.
 */
bool enter_user_namespace(void);

/* With lo up. False, and the test must return, if not allowed; counted as skipped. */
bool own_network_enter(void);

/*
 * The same, with the interface t0 (10.9.0.1/24, fd00:9::1/64), and at its other end a
 * machine with the MAC address 02:00:00:00:00:0b, which has 10.9.0.2, 10.9.0.200 and
 * fd00:9::2.
 */
bool own_network_enter_with_peer(void);

/*
 * The same, where the host's first address is 10.9.0.1, which the kernel prefers, and
 * the node's own is 10.9.0.101. The socket listens on the first one, as another node.
 */
bool own_network_enter_with_two_addresses(int port, int *listener);

/* Where the next connection to that socket comes from. The test fails if there is none.
 */
const char *own_network_client(int listener, char text[static ADDRESS_TEXT_MAX]);

/* Runs ip(8) with these words; the test fails if it does. */
void own_network_ip(const char *words, ...) PRINTF_LIKE(1, 2);

#endif
