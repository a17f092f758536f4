/*
 * Explains why an agent has sent no greeting. It quotes ssh, sudo or the remote shell,
 * and gives advice only if the cause is recognized. The module is pure.
 */
#ifndef CMONHA_REMOTE_SSH_FAILURE_H
#define CMONHA_REMOTE_SSH_FAILURE_H

#include "remote/ssh_route.h"

struct ssh_failure {
	const struct ssh_route *route; /* the route; NULL for this host's agent */
	int status;                    /* the child's exit status; -1 if unknown */
	bool has_timed_out;
	bool is_under_sudo; /* whether ssh ran as root, and not as the operator */
	const struct text *errors, *output; /* what the child has printed */
};

/* Returns one printable line, which the caller frees. */
char *ssh_failure_explain(const struct ssh_failure *failure);

/*
 * Appends the last few lines of `said`, which hold the reason, as one printable line.
 */
void ssh_failure_quote(const struct text *said, struct text *quote);

#endif
