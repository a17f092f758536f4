/* Events that belong together, and the words for them. The module is pure. */
#ifndef CMONHA_HISTORY_INCIDENT_H
#define CMONHA_HISTORY_INCIDENT_H

#include "history/timeline.h"

/*
 * The leadership or the virtual IP moves between two nodes. `to` is NOBODY if it has
 * not moved.
 */
struct move {
	int from, to;
};

/* An incident has one outage at most. Times are those of the events. */
struct incident {
	int64_t began;
	int64_t whole; /* when no node was down or drained any more; 0: not yet */
	const struct event *outage;  /* NULL: users did not wait */
	const struct event *cause;   /* NULL: the outage's own causes are all we know */
	int subject;                 /* the node that the cause happened to */
	bool was_leader, was_holder; /* that node's roles before the incident */
	bool is_planned;
	bool is_ongoing;    /* the outage lasts beyond the end of the timeline */
	bool is_unmeasured; /* an outage could have gone unseen */
	struct move leader, holder;
	node_set lost, down_before;
	/* Their users have waited for the load balancer, which no node measures. */
	node_set lost_proxies;
};

/*
 * Returns {began_ms, waited_ms, outage_began_ms, planned, cause, leader, virtual_ip,
 * whole_ms, ongoing, text} for json_decref(), as cmonha-ui(8) documents it.
 */
json_t *incident_describe(const struct incident *incident, const struct names *names);

#endif
