/*
 * Copies the other nodes' records of the cluster's history to this node's disk
 * (history/records.h). There are two types of record: an "event" is one change, such as
 * a move of the virtual IP, and a "span" is a stretch of time in which a node's test
 * requests had the same result. They are fetched over HTTP from each node's daemon
 * cmonhachk, in "pages" of one or more days.
 *
 * If each node kept only its own records, the history would lose them with that node,
 * and lack them exactly while that node is down. If nodes sent their records to each
 * other, a node that is down would miss some. So each node fetches what the others
 * have, including their copies. It does so completely after its start, and afterwards
 * only when there is news. It learns that from the short report that it gets from each
 * node every few seconds (node_report.h). The report has the node's latest span, and a
 * "stamp" that changes with each new event.
 *
 * For example, cc3 is installed afresh on Wednesday. It fetches all days from cc1 and
 * cc2, page by page, and so also gets back its own records of Monday. At 10:00 cc1
 * records an event, and the stamp in its report changes. cc3 then asks cc1 for the
 * events since an hour before its previous fetch, and stores those that it lacks. The
 * hour of overlap is needed because a command's event is dated at the command's start,
 * but is written later.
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
		/*
		 * This is the node's IP address. If a new configuration puts another
		 * address at this index, the cursor is reset.
		 */
		struct address address;
		/*
		 * If `is_complete` is true, all that the node had when it reported
		 * `stamp` has been copied. For spans, `stamp` is derived from the
		 * beginning of the node's latest span.
		 */
		bool is_complete;
		uint64_t stamp;
		/* The next page begins at this time, in ms since the Epoch. */
		int64_t since;
		/* The fetch that is in progress has got this many pages so far. */
		int pages;
		/*
		 * After a failure, the node is not asked again before this time, by
		 * clock_now().
		 */
		clock_ms_t retry;
	} cursors[NODES_MAX][RECORD_TYPES];
};

/*
 * Fetches one page of each type from each node whose report shows news. `applied` is
 * the configuration in effect, and `reports` has an entry for each of its nodes. One
 * call fetches only that much, so that a slow node cannot keep the caller for long. It
 * sets `*has_more` if pages are left. Returns whether any record was new.
 */
bool replication_run(struct replication *replication, const struct applied *applied,
    const struct node_report *reports, bool *has_more);

#endif
