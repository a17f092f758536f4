/*
 * Copies the other nodes' records into this node's archive (history/records.h), from
 * their health checks.
 *
 * If each node kept only its own records, the history would lose them with that node,
 * and lack them exactly while that node is down. If nodes sent their records to each
 * other, a node that is down would miss some. So each node fetches what the others
 * have, including their copies. It does so completely after its start, and afterwards
 * only when a node's report (node_report.h) shows a new event or a new span.
 *
 * For example, cc3 is installed afresh on Wednesday. It fetches all days from cc1 and
 * cc2, page by page, and so also gets back its own records of Monday. At 10:00 cc1
 * records a drain, and the stamp in its report changes. cc3 then asks cc1 for the
 * events since an hour before its previous fetch, and stores those that it lacks.
 */
#ifndef CMONHA_MEASUREMENT_REPLICATION_H
#define CMONHA_MEASUREMENT_REPLICATION_H

#include "history/records.h"
#include "measurement/node_report.h"
#include "plan/applied.h"

/*
 * A cursor says how far the records of one node and type have been copied. The
 * structure starts zeroed.
 */
struct replication {
	struct cursor {
		/* The cursor is reset if another address takes this node's position. */
		struct address address;
		/* All that the node had when it reported `stamp` has been copied. */
		bool is_complete;
		uint64_t stamp;
		/* The next page begins at this time. */
		int64_t since;
		/* The fetch that is in progress has got this many pages so far. */
		int pages;
		/* After a failure, the node is not asked again before this time. */
		clock_ms_t retry;
	} cursors[NODES_MAX][RECORD_TYPES];
};

/*
 * Fetches one page of each type from each node whose report shows news. It fetches no
 * more, so that a slow node cannot keep the caller for long, and sets `*has_more` if
 * pages are left. Returns whether any record was new.
 */
bool replication_run(struct replication *replication, const struct applied *applied,
    const struct node_report *reports, bool *has_more);

#endif
