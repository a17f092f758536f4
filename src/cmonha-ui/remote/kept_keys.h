/* The private keys that would stay in cmonha-ui's directories after `remove`. */
#ifndef CMONHA_REMOTE_KEPT_KEYS_H
#define CMONHA_REMOTE_KEPT_KEYS_H

#include "deploy/machine.h"

/*
 * Deletes the keys that a killed dry run has left, and reports the others: they are the
 * administrator's, and may be the only copy.
 */
void kept_keys_settle(const struct machine *machine);

#endif
