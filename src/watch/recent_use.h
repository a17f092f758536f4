/*
 * How much each of HAProxy's servers was used in about the last minute, from the totals
 * in its statistics: requests where it reads HTTP, and otherwise connections. Health
 * checks and probes are not among them. Pure.
 */
#ifndef CMONHA_WATCH_RECENT_USE_H
#define CMONHA_WATCH_RECENT_USE_H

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

/* Zeroed at first. */
struct recent_use {
	struct server_use *at;
	size_t count;
	clock_ms_t noted;
	long worker; /* the PID that has counted; 0: there was no report yet */
};

/* Takes HAProxy's "show info" and "show stat". */
void recent_use_note(struct recent_use *use, const struct text *report, clock_ms_t now);

/* What has ended in that time, and what is under way however long ago it began. */
long long
recent_use_count(const struct recent_use *use, const struct haproxy_server *server);

void recent_use_free(struct recent_use *use);

#endif
