/*
 * One verdict for the command line, without a thread and without a server.
 */
#ifndef CMONHA_SERVER_ONCE_H
#define CMONHA_SERVER_ONCE_H

#include "clustercontrol/config.h"

/* Prints the verdict. Returns the exit status: 0 leader, 1 follower, 2 unknown. */
int once_print(const struct config *config, bool json);

#endif
