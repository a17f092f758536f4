/*
 * The key and the certificate of the port on loopback that leads to the leader's
 * controller: ccmgr speaks TLS alone, and verifies no certificate. Made again after
 * each boot, for this machine alone.
 */
#ifndef CMONHA_PROGRAMS_LEADER_KEY_H
#define CMONHA_PROGRAMS_LEADER_KEY_H

#include "system/machine.h"

/* As leader.cfg names it. */
#define LEADER_KEY_FILE RUNTIME_DIRECTORY "/leader.pem"

/* Makes the file if there is none. 0, or -1 after a message. */
int leader_key_ensure(const struct machine *machine);

#endif
