/*
 * Whose credentials s9s runs with: those in `s9s_home`, as the check's user, and if
 * there are none, root's own. Never reads a password but to notice that it has changed.
 */
#ifndef CMONHA_LISTER_CLIENT_H
#define CMONHA_LISTER_CLIENT_H

#include "probe/s9s.h"

/* Root must have no other thread. */
void client_run(const struct config *config, struct s9s_run *run);

/* Changes with the content of every file that s9s takes a login from. A secret. */
uint64_t client_sum_credentials(const struct config *config);

#endif
