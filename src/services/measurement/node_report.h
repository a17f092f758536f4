/*
 * Parses what a node's check reports to the history services of all nodes at /witness.
 * Versions before 0.9.0 answer the same request with their role alone. The functions
 * are pure.
 */
#ifndef CMONHA_MEASUREMENT_NODE_REPORT_H
#define CMONHA_MEASUREMENT_NODE_REPORT_H

#include "base/clock.h"
#include "history/span.h"

/* Versions from 0.9.0 on treat this path as /witness. */
#define NODE_REPORT_PATH "/leader?stamp&witness"

enum has_data { DATA_UNKNOWN, DATA_NO, DATA_YES };

/*
 * Times are values of this machine's clock_now(). All members are zero if the node has
 * not responded.
 */
struct node_report {
	bool has_answered;
	bool is_old; /* its version does not measure */
	bool holds;
	bool has_defect;    /* only a holder says so; see host/watch_report.h */
	bool is_restricted; /* see host/restriction.h */
	enum has_data data; /* whether users get the data of its controller */
	bool leads;
	clock_ms_t replied; /* the last reply of that controller */
	bool lacks_leader;  /* its web UI follows the leader, and does not reach it */
	uint64_t stamp;     /* changes with each event that it records */
	/*
	 * Add these to clock_now() to get the node's own time, and its view of the
	 * cluster's time.
	 */
	int64_t own_base, cluster_base;
	int64_t base_age; /* how long `cluster_base` has been in effect */
	struct span span; /* the span that the node is measuring */
};

/* `response` has the header and the body, and has arrived at `now`. */
struct node_report node_report_parse(const char *response, clock_ms_t now);

#endif
