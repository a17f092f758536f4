/*
 * Passes the last result of "s9s controller --list" from the s9s poller (s9s_poller.h)
 * to the health check. The result says what that list of controllers shows about this
 * node and the leader, or why there is no list. It contains no password.
 *
 * On a node with an applied cluster file, the poller is a unit of root, and writes the
 * result to a file. Elsewhere the poller is a thread of the check, and the result stays
 * in memory.
 */
#ifndef CMONHA_S9S_S9S_RESULT_H
#define CMONHA_S9S_S9S_RESULT_H

#include "base/paths.h"
#include "clustercontrol/config.h"
#include "clustercontrol/rpc_reply.h"

/*
 * This file exists while CMON refuses root's login, and its modification time is that
 * of the refusal. It is kept in STATE_DIRECTORY for the next boot, and in
 * RUNTIME_DIRECTORY in case the disk is full.
 */
#define REFUSAL_NAME "/s9s-refusal-1"

/*
 * This file has the checksum of the last login that CMON has accepted. It is kept in
 * STATE_DIRECTORY and RUNTIME_DIRECTORY. An empty one stands for the present login.
 */
#define ACCEPTED_NAME "/s9s-accepted"

/* Times are those of clock_now(), which all processes of a boot share. */
struct s9s_result {
	/* This is the role that the list gives this node, or why there is no list. */
	struct reply reply;
	/* A list was received, from s9s or in a Redirect. */
	bool has_list;
	/*
	 * s9s was not run, to protect the password or the account. If there is a list
	 * all the same, it comes from a Redirect (redirect.h). The detail of `reply`
	 * then says which refusal, if any, keeps this node from logging in.
	 */
	bool is_withheld;
	/* When the list was asked for, the check believed that this node leads. */
	bool was_believed;
	/* These identify the one controller that is online and leads, or are "". */
	char leader_name[WORD_MAX], leader_address[WORD_MAX];
	/* The list was asked for, and expires, at these times; NEVER before any run. */
	clock_ms_t asked, expires;
	/*
	 * A login is in progress or about to begin, and will have ended by this time.
	 */
	clock_ms_t running_until;
	/* CMON has refused this node's login then, in ms since the Epoch; 0 if not. */
	int64_t refused_at;
};

/* Returns a result without a list, dated now. `detail` says why there is none. */
struct s9s_result s9s_result_none(const char *detail);

void s9s_result_read(const struct config *config, struct s9s_result *result);
void s9s_result_write(const struct config *config, const struct s9s_result *result);

/*
 * Creates the result's file, empty, unless it exists. /run may be full by the time that
 * s9s is first needed, and an existing file can still be overwritten.
 */
void s9s_result_reserve(const char *root);

/* Returns the date of the file REFUSAL_NAME, in the format of `refused_at`. */
int64_t s9s_result_find_refusal(const char *root);

#endif
