/*
 * Passes the analysis of the last month (analysis.h) from the history service to the
 * health check, in a file below /run. The check serves the cluster page and the
 * metrics, and must answer HAProxy at the same time, so it cannot read and analyze
 * months of records itself. Together with live.h, the summary also tells whether users
 * are served now, and since when.
 */
#ifndef CMONHA_HISTORY_SUMMARY_H
#define CMONHA_HISTORY_SUMMARY_H

#include "cluster/cluster.h"
#include "history/availability.h"
#include "history/timeline.h"
#include "host/event_log.h"

#define SUMMARY_FILE HISTORY_RUNTIME_DIRECTORY "/summary.json"

/* The summary has this many incidents, which is as many as the page lists. */
#define SUMMARY_INCIDENTS 15

/*
 * Analyzes a merged timeline, and writes the summary of the machine below `root`.
 * Returns the time at which the summary must be written again even without new records,
 * because a drain expires then. Returns 0 if there is no such time.
 */
int64_t summary_write(
    const char *root, const struct cluster *cluster, const struct timeline *timeline);

/*
 * Returns the summary, or NULL if there is none. The file is parsed only after a
 * change. The result is valid until the next call, which must come from the same
 * thread.
 */
const json_t *summary_read(const char *root);

/*
 * Returns {served, since_ms, measuring, disputed, url} for json_decref(), which says
 * whether users are served now. `served` and `since_ms` are null if this node does not
 * know them.
 */
json_t *summary_find_service(const char *root);

/*
 * Returns the time range from the summary's oldest record until now. It is valid for as
 * long as the result of summary_read().
 */
struct time_range summary_time_range(const char *root);

/*
 * Returns a new array with the result of availability_make() for each of `periods`.
 * Each also has the period's name in `period`, and its known time in `recorded_ms`.
 */
json_t *summary_list_periods(const char *root);

#endif
