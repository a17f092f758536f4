/*
 * Combines the spans of all nodes into phases in which users were served, were not
 * served, or in which that is unknown. The module is pure.
 */
#ifndef CMONHA_HISTORY_PHASES_H
#define CMONHA_HISTORY_PHASES_H

#include "history/span.h"

#define OBSERVERS_MAX 64

/* A phase lasts until the next one begins, and the last one until FOREVER. */
struct phase {
	int64_t begin, end;
	int64_t ran_until; /* when no node measured for the first time, or `end` */
	enum service_level level; /* never USERS_DISPUTED */
	unsigned causes;          /* why users were not served */
	const char *reason;       /* that of one of the spans, or NULL */
	int64_t reason_ms;        /* how long that or the downtime has lasted */
	uint64_t seen_by;         /* a bit for each observer that has found that */
};

struct phases {
	struct phase *at;
	size_t count;
};

/*
 * The spans may overlap and come in any order. The first phase is never unknown.
 * Requests that fail before any has passed are no outage: the cluster is still being
 * installed. The caller frees `at`.
 */
struct phases phases_find(const struct spans *spans);

#endif
