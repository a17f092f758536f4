/*
 * Puts an incident into words. An incident is a group of related events, which
 * analysis.h has found. The result is one line of the command `history` and of the
 * cluster page, for example:
 *
 *   cc1 (leader, virtual IP) was lost; leader cc1 -> cc2; virtual IP cc1 -> cc2;
 *   fully recovered after 4 min 43 s
 *
 * The module does no I/O. Nodes are identified by their slots (names.h).
 */
#ifndef CMONHA_HISTORY_INCIDENT_H
#define CMONHA_HISTORY_INCIDENT_H

#include "history/timeline.h"

/*
 * A move of the leadership or of the virtual IP from one node to another. `to` is
 * NOBODY if there was no move.
 */
struct move {
	int from, to;
};

/* An incident has at most one outage. Times are milliseconds since the Epoch. */
struct incident {
	int64_t began;
	/*
	 * The cluster has fully recovered at this time: no node was down or drained any
	 * more. It is 0 until then.
	 */
	int64_t whole;
	/* This is NULL if no outage was measured. */
	const struct event *outage;
	/* This is NULL if no event explains the outage. */
	const struct event *cause;
	/* The cause has happened to this node. */
	int subject;
	/* Before the incident, `subject` was the leader, or had the virtual IP. */
	bool was_leader, was_holder;
	/* A drain, an apply or the removal of a node accounts for the incident. */
	bool is_planned;
	/* The outage lasts beyond the end of the timeline. */
	bool is_ongoing;
	/* The measurement has a gap here, so an outage could have gone unseen. */
	bool is_unmeasured;
	/* These are the moves of the leadership and of the virtual IP. */
	struct move leader, holder;
	/* These nodes were lost during the incident. */
	node_set lost;
	/* These nodes were already down when the incident began. */
	node_set down_before;
	/*
	 * These proxies have stopped taking users without a drain. Their users have
	 * waited until the load balancer noticed, which no node can measure.
	 */
	node_set lost_proxies;
};

/*
 * Returns {began_ms, waited_ms, outage_began_ms, planned, cause, leader, virtual_ip,
 * whole_ms, ongoing, text} for json_decref(), as cmonha-ui(8) documents it.
 */
json_t *incident_describe(const struct incident *incident, const struct names *names);

#endif
