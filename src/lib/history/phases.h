/*
 * Finds the outages in the test results of all nodes. Each node sends requests through
 * the virtual IP, and stores "spans": stretches of time in which its requests had the
 * same result (span.h). A request "passes" if a user would have been served. This
 * module combines the overlapping spans of all nodes into one sequence of "phases".
 * Each phase has one "level": users were served, or were not served (an outage), or
 * that is unknown.
 *
 * The nodes take turns in sending their requests, so each sees an outage begin and end
 * at a slightly different time. Adding up their failed spans would count one outage
 * several times, and would overstate its length. So this module sweeps over the spans
 * in the order of time, and asks span_judge() for the level wherever a span begins or
 * ends. It then removes the phases that are too short to be more than an effect of the
 * turns.
 *
 * For example, the requests of cc2 fail from 10:00:00.2 to 10:00:04.0, and those of cc3
 * from 10:00:01.2 to 10:00:04.3. Before and after those times, each node's requests
 * pass. While any node's requests pass, users can be served too, so there is one
 * outage, from 10:00:01.2 to 10:00:04.0. Had it been shorter than 1.5 s, it would have
 * counted as served.
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_PHASES_H
#define CMONHA_HISTORY_PHASES_H

#include "history/span.h"

/* At most this many nodes can have spans at one time, as each needs a bit in a set. */
#define OBSERVERS_MAX 64

/* One phase. It lasts until the next one begins, and the last one until FOREVER. */
struct phase {
	/* The phase lasts between these times, in milliseconds since the Epoch. */
	int64_t begin, end;
	/*
	 * This is the first moment of the phase at which no node was measuring, or
	 * `end` if there is none. If it lies near the beginning of an outage, all nodes
	 * have stopped together, as in a shutdown of the whole cluster.
	 */
	int64_t ran_until;
	/*
	 * This says whether users were served. It is never USERS_DISPUTED: if the nodes
	 * contradict each other for less than 1.5 s, that time counts as served, and
	 * otherwise as unknown.
	 */
	enum service_level level;
	/*
	 * This mask of enum outage_cause (event_words.h) says why users were not
	 * served.
	 */
	unsigned causes;
	/*
	 * This sentence names the faulty nodes (faults.h), or is NULL. It points into
	 * one of the outage's spans, which must therefore outlive the phase.
	 */
	const char *reason;
	/*
	 * An outage is joined from pieces, which may have different reasons. The
	 * longest piece that has a reason, or in which the nodes were down, supplies
	 * `reason`. This is the length of that piece.
	 */
	int64_t reason_ms;
	/*
	 * This has a bit for each node whose spans show the outage. The bit's number is
	 * the `observer` of those spans.
	 */
	uint64_t seen_by;
};

/* An array of `count` phases, the oldest first. */
struct phases {
	struct phase *at;
	size_t count;
};

/*
 * Returns the phases, whose array `at` the caller frees. The spans may overlap and come
 * in any order. Unknown time at the beginning is left out. Requests that fail before
 * any has passed are no outage, because the cluster is still being installed.
 */
struct phases phases_find(const struct spans *spans);

#endif
