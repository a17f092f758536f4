/*
 * What s9s has last said, on its way from the lister (lister/lister.h) to the check. On
 * a node with an applied cluster file the lister is a unit of root, and the way is a
 * file. Elsewhere it is a thread of the check, and the way is memory. No password is in
 * it.
 */
#ifndef CMONHA_PROBE_LISTING_H
#define CMONHA_PROBE_LISTING_H

#include "base/paths.h"
#include "probe/config.h"
#include "probe/rpc_reply.h"

/* The third failed login suspends an account of CMON. */
#define FAILED_LOGINS_MAX 2

/* Times are those of clock_now(), which all processes of a boot share. */
struct listing {
	struct reply reply; /* about this node */
	bool has_list;      /* otherwise the reply says why not */
	/* Of the one controller that is online and leads, or "". */
	char leader_name[WORD_MAX], leader_address[WORD_MAX];
	clock_ms_t asked, expires; /* NEVER: s9s was not run yet */
	clock_ms_t running_until;  /* a login is under way, at most until then */
	int refusals; /* of the present credentials; of root's, the files below count */
};

void listing_read(const struct config *config, struct listing *listing);
void listing_write(const struct config *config, const struct listing *listing);

/* A file for each refusal, counted from 1, so that a reboot does not forget them. */
#define REFUSAL_FILE_FORMAT STATE_DIRECTORY "/s9s-refusal-%d"

/* After that s9s is tried again. 0, or -1 after a message. */
int listing_forget_refusals(const char *root);

#endif
