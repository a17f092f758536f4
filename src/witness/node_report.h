/*
 * What a node's check tells the history services of all nodes at /witness. Versions
 * before 0.9.0 answer the same request with their role alone. Pure.
 */
#ifndef CMONHA_WITNESS_NODE_REPORT_H
#define CMONHA_WITNESS_NODE_REPORT_H

#include "base/clock.h"
#include "history/span.h"

/* Later versions take this for /witness. */
#define NODE_REPORT_PATH "/leader?stamp&witness"

enum has_data { DATA_UNKNOWN, DATA_NO, DATA_YES };

/* Moments are those of this machine's clock_now(). All is zero if the node has not
 * answered. */
struct node_report {
	bool has_answered;
	bool is_old; /* its version does not measure */
	bool holds;
	bool is_restricted; /* see host/restriction.h */
	enum has_data data; /* whether users get the data of its controller */
	bool leads;
	clock_ms_t replied;   /* the last reply of that controller */
	bool lacks_leader;    /* its web UI follows the leader, and does not reach it */
	clock_ms_t user_seen; /* the last connection that came from no node */
	uint64_t stamp;       /* changes with each event that it records */
	/* Add these to clock_now() to get its own clock, and its idea of the cluster's.
	 */
	int64_t own_base, cluster_base;
	int64_t base_age; /* for how long the second has held */
	struct span span; /* the one that it is measuring */
};

/* `response` has the header and the body, and has arrived at `now`. */
struct node_report node_report_parse(const char *response, clock_ms_t now);

#endif
