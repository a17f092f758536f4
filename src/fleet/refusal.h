/*
 * Why an agent has not greeted, for people: what ssh, sudo or the remote shell has
 * said, and advice only where the cause is recognized. Pure.
 */
#ifndef CMONHA_FLEET_REFUSAL_H
#define CMONHA_FLEET_REFUSAL_H

#include "fleet/ssh_route.h"

struct refusal {
	const struct ssh_route *route; /* NULL: the agent of this host */
	int status;                    /* of the child; -1: not known */
	bool has_timed_out;
	bool is_under_sudo; /* so it was root's ssh, and not the operator's */
	const struct text *errors, *output; /* what the child has printed */
};

/* One printable line, which the caller frees. */
char *refusal_explain(const struct refusal *refusal);

/* Appends the last few lines, where the reason is, as one printable line. */
void refusal_quote(const struct text *said, struct text *quote);

#endif
