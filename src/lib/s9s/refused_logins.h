/*
 * Remembers whose logins CMON has refused, so that the s9s poller (s9s_poller.h) can
 * stop before the third failure in a row suspends the account.
 *
 * A counter in memory is not enough. CMON counts the failures of all nodes together,
 * and a restart or a reboot must not earn a node another try. So each node stores its
 * own refusal, and those that the others have reported. Its own counts while its
 * credentials stay the same. Another node's counts until this node's next success, at
 * which CMON resets its count too.
 *
 * For example, cc2 is refused at 10:00, and cc1 reads that at the /status of cc2. cc2
 * goes down at 10:01, and its refusal still counts on cc1. At 10:02 cc1 logs in
 * successfully, and stops counting it. cc2 itself tries again only once its password or
 * key has been changed, or after "cmonha-ui retry-s9s".
 *
 * If two followers were refused, a node whose password is changed after that may still
 * try it. Where followers redirect only logins, or nothing, no node can learn of an
 * election during a refusal. Users are then not served, and the former leader may
 * still be reported. An election during a key's first login can look like a refusal.
 *
 * The module also remembers which login has last worked. Root's record is kept in
 * files, and the caller holds the poller's lock.
 */
#ifndef CMONHA_S9S_REFUSED_LOGINS_H
#define CMONHA_S9S_REFUSED_LOGINS_H

#include "s9s/client.h"

struct refused_logins {
	const struct config *config;
	/*
	 * This node's login was refused then, in ms since the Epoch; 0 if it was not.
	 */
	int64_t at;
	/* This is the checksum of the login that was refused (client.h). */
	uint64_t sum;
	/*
	 * This maps each other node to its last reported refusal, {at_ms, counts,
	 * barred}. `barred` is the checksum of the first password that this refusal has
	 * kept from being tried here. A node that does not respond keeps its entry.
	 */
	json_t *others;
	/* This is the checksum of the last login that has worked. */
	uint64_t accepted_sum;
	/* This node last logged in successfully then; NEVER if that is not known. */
	clock_ms_t accepted;
	/* The files had this stamp when they were last read or written. */
	uint64_t stamp;
};

void refused_logins_init(struct refused_logins *refusals, const struct config *config);
void refused_logins_free(struct refused_logins *refusals);

/* Reads what other processes have recorded. `login` is the one that s9s would use. */
void refused_logins_load(struct refused_logins *refusals, const struct login *login);

void
refused_logins_note_refusal(struct refused_logins *refusals, const struct login *login);
void
refused_logins_note_success(struct refused_logins *refusals, const struct login *login);

/* Stops counting all refusals so far, as a successful login does. */
void refused_logins_forget(struct refused_logins *refusals);

/* Returns whether CMON has accepted this login, and has refused none here since. */
bool refused_logins_has_worked(
    const struct refused_logins *refusals, const struct login *login);

/*
 * Reads the refusal in the /status of the node `name`, which is NULL if that node has
 * not answered. Returns whether a refusal of that node counts.
 */
bool refused_logins_note_node(
    struct refused_logins *refusals, const char *name, const json_t *status);

/* Notes that the refusals of other nodes keep this login from being tried. */
void
refused_logins_note_bar(struct refused_logins *refusals, const struct login *login);

/*
 * Returns whether the password has been changed since the refusal of the node `name`
 * first kept it from being tried.
 */
bool refused_logins_is_corrected(
    const struct refused_logins *refusals, const char *name, const struct login *login);

#endif
