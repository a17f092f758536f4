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
 * ends. Three corrections then remove the effects of the turns:
 *
 *  - While one node's requests pass and another's fail, the nodes contradict each
 *    other. Up to 1.5 s of that count as served. A longer contradiction is unknown.
 *  - An outage or an unknown time of less than 1.5 s gets the level of the phase before
 *    it.
 *  - So does service of less than 0.5 s, which therefore does not split an outage.
 *
 * For example, the requests of cc2 fail from 10:00:00.2 to 10:00:04.0, and those of cc3
 * from 10:00:01.2 to 10:00:04.3. Before and after those times, each node's requests
 * pass. The nodes contradict each other for 1 s at the beginning and for 0.3 s at the
 * end, which counts as served. So there is one outage, from 10:00:01.2 to 10:00:04.0.
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_PHASES_H
#define CMONHA_HISTORY_PHASES_H

#include "history/span.h"

/* At most this many nodes can have spans at one time, as each needs a bit in a set. */
#define OBSERVERS_MAX 64

/*
 * One phase. It lasts until the next one begins. The last phase lasts until FOREVER,
 * and is unknown if all spans have ended.
 */
struct phase {
	/* The phase lasts between these times, in milliseconds since the Epoch. */
	int64_t begin, end;
	/*
	 * This is the first moment of the phase at which no node was measuring, or
	 * `end` if there is none. Such time is part of an outage if the nodes have
	 * recorded afterwards that they were down. If it lies near the beginning of an
	 * outage, all nodes have stopped together, as in a shutdown of the whole
	 * cluster.
	 */
	int64_t ran_until;
	/* This is USERS_SERVED, USERS_NOT_SERVED or USERS_UNKNOWN. */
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
	 * This is working state of phases_find(). The reason can change within an
	 * outage, and the one that has lasted longest without a change becomes
	 * `reason`. This is how long it has lasted. Time in which the nodes were down
	 * competes too, with no reason.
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
