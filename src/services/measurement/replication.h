/*
 * Copies the records that the other nodes have into this node's archive. After a start
 * the service fetches all of them, so a node that was down or was replaced catches up.
 */
#ifndef CMONHA_MEASUREMENT_REPLICATION_H
#define CMONHA_MEASUREMENT_REPLICATION_H

#include "history/records.h"
#include "measurement/node_report.h"
#include "plan/applied.h"

/* How far each node's records have been copied. The structure starts zeroed. */
struct replication {
	struct cursor {
		struct address address;
		bool is_complete; /* whether all records up to `stamp` are copied */
		uint64_t stamp;
		int64_t since; /* where the next page begins */
		int pages;
		clock_ms_t retry;
	} cursors[NODES_MAX][RECORD_TYPES];
};

/*
 * Fetches one page of each type from each node whose report shows news, so that a slow
 * node cannot keep the caller for long. Returns whether any record was new, and sets
 * `*has_more` if pages are left.
 */
bool replication_run(struct replication *replication, const struct applied *applied,
    const struct node_report *reports, bool *has_more);

#endif
