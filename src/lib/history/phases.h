/*
 * Combines the spans of all nodes (span.h) into one sequence of "phases". In each phase
 * users were served, or were not served, or that is unknown.
 *
 * The nodes measure in turns, so each sees an outage begin and end at a slightly
 * different time. Adding up their failed spans would count one outage several times,
 * and would overstate its length. So this module sweeps over the spans in the order of
 * time, and asks span_judge() for the level wherever a span begins or ends. It then
 * removes the phases that are too short to be more than an effect of the turns.
 *
 * For example, the requests of cc2 fail from 10:00:00.2 to 10:00:04.0, and those of cc3
 * from 10:00:01.2 to 10:00:04.3. Before and after those times, each node's requests
 * pass. A pass outweighs a failure, so there is one outage, from 10:00:01.2 to
 * 10:00:04.0. Had it been shorter than 1.5 s, it would have counted as served.
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_PHASES_H
#define CMONHA_HISTORY_PHASES_H

#include "history/span.h"

/* At most this many nodes can have spans at one time, as each needs a bit in a set. */
#define OBSERVERS_MAX 64

/* A phase lasts until the next one begins, and the last one until FOREVER. */
struct phase {
	int64_t begin, end;
	/*
	 * This is the first moment of the phase at which no node was measuring, or
	 * `end` if there is none. It tells a shutdown of all nodes from another outage.
	 */
	int64_t ran_until;
	/* The level is never USERS_DISPUTED, which becomes served or unknown. */
	enum service_level level;
	/* This set of enum outage_cause says why users were not served. */
	unsigned causes;
	/* This points to the `reason` of one of the outage's spans, or is NULL. */
	const char *reason;
	/*
	 * This is how long that reason, or the nodes' downtime, has lasted. The one
	 * that has lasted longest explains the whole outage.
	 */
	int64_t reason_ms;
	/* This has a bit for each node whose spans show the outage. */
	uint64_t seen_by;
};

struct phases {
	struct phase *at;
	size_t count;
};

/*
 * Returns the phases, whose array `at` the caller frees. The spans may overlap and come
 * in any order. The first phase is never unknown. Requests that fail before any has
 * passed are no outage, because the cluster is still being installed.
 */
struct phases phases_find(const struct spans *spans);

#endif
