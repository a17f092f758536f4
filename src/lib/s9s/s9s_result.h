/*
 * Passes the last result of s9s from the s9s poller (s9s/s9s_poller.h) to the check. On
 * a node with an applied cluster file, the s9s poller is a unit of root and writes a
 * file. Elsewhere it is a thread of the check, and the result stays in memory. The
 * result contains no password.
 */
#ifndef CMONHA_S9S_S9S_RESULT_H
#define CMONHA_S9S_S9S_RESULT_H

#include "base/paths.h"
#include "clustercontrol/config.h"
#include "clustercontrol/rpc_reply.h"

/*
 * While CMON refuses root's login this file exists, dated to the refusal. It is kept in
 * STATE_DIRECTORY, for the next boot, and in RUNTIME_DIRECTORY, in case the disk is
 * full.
 */
#define REFUSAL_NAME "/s9s-refusal-1"

/*
 * This file, in the same directories, identifies the last login that CMON has accepted.
 * An empty one stands for the present login.
 */
#define ACCEPTED_NAME "/s9s-accepted"

/* Times are those of clock_now(), which all processes of a boot share. */
struct s9s_result {
	struct reply reply; /* what the list says about this node */
	bool has_list;      /* if this is false, `reply` says why */
	/*
	 * s9s was not run, to protect the password or the account. A list is then that
	 * of a Redirect, and its reply's detail names a refusal that bars this node.
	 */
	bool is_withheld;
	bool was_believed; /* the check has last taken this node for the leader */
	/* These identify the one controller that is online and leads, or are "". */
	char leader_name[WORD_MAX], leader_address[WORD_MAX];
	clock_ms_t asked, expires; /* NEVER: s9s was not run yet */
	clock_ms_t running_until;  /* a login is under way, at most until then */
	/* The time of the refusal in milliseconds since the Epoch, or 0 for none. */
	int64_t refused_at;
};

/*
 * Makes a result that stands for a missing list as of now. The detail says why it is
 * missing.
 */
struct s9s_result s9s_result_none(const char *detail);

void s9s_result_read(const struct config *config, struct s9s_result *result);
void s9s_result_write(const struct config *config, const struct s9s_result *result);

/*
 * Creates the file without a result unless it exists, since /run may be full by the
 * time that s9s is first needed.
 */
void s9s_result_reserve(const char *root);

/* Returns the date of the file REFUSAL_NAME, in the format of `refused_at`. */
int64_t s9s_result_find_refusal(const char *root);

#endif
