/*
 * Whose login s9s runs with: that in `s9s_home`, as the check's user, and if there is
 * none, root's own. Reads a password or a key only to notice that it has changed. Root
 * must have no other thread.
 */
#ifndef CMONHA_LISTER_CLIENT_H
#define CMONHA_LISTER_CLIENT_H

#include "probe/s9s.h"

struct login {
	bool is_own; /* it is that of `s9s_home` */
	bool has_key, has_password;
	uint64_t sum; /* of the user, and of the password or the key; a secret */
};

void client_find_login(const struct config *config, struct login *login);

/* Fills in `home` and `has_key` of the call. */
void client_run(const struct config *config, const struct login *login,
    struct s9s_call call, struct s9s_run *run);

/* What version 0.7.0 has stored instead of `sum`: it covers all settings and keys. */
uint64_t client_sum_files(const struct config *config);

#endif
