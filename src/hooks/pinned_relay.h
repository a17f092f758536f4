/*
 * The TLS client between the leader's HAProxy and a controller that has a `pin`.
 * HAProxy can verify only a certificate, which is reissued and expires, while a pin is
 * that of its key. So leader.cfg connects here instead, over a socket that only HAProxy
 * can open, with the controller's name as the TLS server name. The handshake succeeds
 * only after that controller has shown its pinned key.
 */
#ifndef CMONHA_HOOKS_PINNED_RELAY_H
#define CMONHA_HOOKS_PINNED_RELAY_H

#include "deploy/machine.h"

/*
 * Serves the listening socket on descriptor 0 for ever. Returns an exit status if it
 * cannot.
 */
int pinned_relay_run(const struct machine *machine);

#endif
