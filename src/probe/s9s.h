/*
 * The second source of the role: the list of controllers that the s9s client prints.
 * Runs the client and interprets its output; owns nothing between two queries, and
 * never connects to a controller itself.
 */
#ifndef CMONHA_PROBE_S9S_H
#define CMONHA_PROBE_S9S_H

#include "probe/listing.h"

/* What the printed JSON says of this node, and who leads. Pure; sets no times. */
void s9s_parse(const struct config *config, const char *bytes, size_t length,
    struct listing *listing);

/* Whether a host name in the list can mean that name; either may have a domain. */
bool s9s_name_fits(const char *listed, const char *name);

/* What has become of the client's login. */
enum s9s_login {
	S9S_NO_LOGIN, /* it has no credentials, and has asked no controller */
	S9S_UNTOLD,   /* a redirect, an election or a failure came between */
	S9S_ACCEPTED,
	S9S_NO_SESSION, /* refused, or else lost in a change of the leader */
	S9S_REFUSED,
};

struct s9s_run {
	struct listing listing;
	enum s9s_login login;
};

bool s9s_is_installed(void);

/* Runs the client as the present user with that home directory, at most so long. */
void s9s_query(const struct config *config, const char *home, int milliseconds,
    struct s9s_run *run);

#endif
