/*
 * The second source of the role: the list of controllers that the s9s client prints.
 * Runs the client and interprets its output; owns nothing between two queries, and
 * never connects to a controller itself.
 */
#ifndef CMONHA_S9S_S9S_H
#define CMONHA_S9S_S9S_H

#include "s9s/s9s_result.h"

/* What the printed JSON says of this node, and who leads. Pure; sets no times. */
void s9s_parse(const struct config *config, const char *bytes, size_t length,
    struct s9s_result *result);

/* Whether a host name in the list can mean that name; either may have a domain. */
bool s9s_name_fits(const char *listed, const char *name);

/* Whether a row with this host name and address is that of this node's controller. */
bool
s9s_means_this_node(const struct config *config, const char *name, const char *address);

/* How the client is to be run. */
struct s9s_call {
	const char *home;
	bool has_key;     /* its login is by key, and so takes two requests */
	size_t endpoint;  /* where this node's controller replies: see config.h */
	int seconds;      /* for a connection, and again for its TLS handshake */
	int milliseconds; /* for the whole run */
};

/* How a run has ended. A follower's Redirect has a list too. */
enum s9s_end {
	S9S_ACCEPTED,    /* the login; the session may have been lost afterwards */
	S9S_INTERRUPTED, /* by an election or a broken connection */
	S9S_TIMED_OUT,
	S9S_DENIED, /* the login */
	S9S_FAILED, /* any other error */
};

struct s9s_run {
	struct s9s_result result;
	enum s9s_end end;
	char controller_id[WORD_MAX]; /* in the last reply; or "" */
};

bool s9s_is_installed(void);

/* Runs the client as the present user. */
void s9s_query(
    const struct config *config, const struct s9s_call *call, struct s9s_run *run);

#endif
