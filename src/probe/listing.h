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

/*
 * While CMON refuses root's login this file exists, dated to the refusal. It is kept in
 * STATE_DIRECTORY, for the next boot, and in RUNTIME_DIRECTORY, in case the disk is
 * full.
 */
#define REFUSAL_NAME "/s9s-refusal-1"

/* Times are those of clock_now(), which all processes of a boot share. */
struct listing {
	struct reply reply; /* about this node */
	bool has_list;      /* otherwise the reply says why not */
	/* Of the one controller that is online and leads, or "". */
	char leader_name[WORD_MAX], leader_address[WORD_MAX];
	clock_ms_t asked, expires; /* NEVER: s9s was not run yet */
	clock_ms_t running_until;  /* a login is under way, at most until then */
	int64_t
	    refused_at; /* in milliseconds since the Epoch; 0: there is no refusal */
};

/*
 * Makes a result that stands for a missing list as of now. The detail says why it is
 * missing.
 */
struct listing listing_none(const char *detail);

void listing_read(const struct config *config, struct listing *listing);
void listing_write(const struct config *config, const struct listing *listing);

/* The date of that file, as `refused_at`. */
int64_t listing_find_refusal(const char *root);

#endif
