/*
 * Counts how much each of HAProxy's servers was used in about the last minute, from the
 * totals in its statistics: requests where it reads HTTP, and otherwise connections.
 * Health checks and probes are not among them. The functions are pure.
 */
#ifndef CMONHA_DAEMON_RECENT_USE_H
#define CMONHA_DAEMON_RECENT_USE_H

#include "base/clock.h"
#include "base/text.h"
#include "haproxy/haproxy_stat.h"

/* The last of the slices is still being filled. */
#define RECENT_SLICES   7
#define RECENT_SLICE_MS 10000

struct server_use {
	char *backend, *name;
	long long ended; /* HAProxy's total, less what was under way */
	long long slices[RECENT_SLICES];
	clock_ms_t seen;
};

/* This structure starts zeroed. */
struct recent_use {
	struct server_use *at;
	size_t count;
	clock_ms_t noted;
	long worker; /* the PID that the totals come from; 0: no report yet */
};

/* Records the output of HAProxy's "show info" and "show stat". */
void recent_use_note(struct recent_use *use, const struct text *report, clock_ms_t now);

/*
 * Counts the requests or connections that ended in about the last minute, plus those in
 * progress, however long ago they began.
 */
long long
recent_use_count(const struct recent_use *use, const struct haproxy_server *server);

void recent_use_free(struct recent_use *use);

#endif
