/*
 * The history service leaves this summary in memory for the check, whose pages and
 * metrics then need not read months of events. It has the analysis of the last month,
 * and whether users are served now.
 */
#ifndef CMONHA_HISTORY_SUMMARY_H
#define CMONHA_HISTORY_SUMMARY_H

#include "cluster/cluster.h"
#include "history/availability.h"
#include "history/timeline.h"
#include "host/event_log.h"

#define SUMMARY_FILE HISTORY_RUNTIME_DIRECTORY "/summary.json"

/* The page lists this many incidents. */
#define SUMMARY_INCIDENTS 15

/*
 * Writes the summary of a merged timeline on the machine below `root`. Returns the
 * wall-clock time at which it must be rewritten even without an event, or 0.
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
 * Returns {served, since_ms, measuring, url} for json_decref(). The first two are null
 * if this node does not know them.
 */
json_t *summary_find_service(const char *root);

/*
 * Returns a time range of the summary that ends now. It is valid for as long as the
 * result of summary_read().
 */
struct time_range summary_time_range(const char *root);

/* Returns a new array of the availability of each period, with its name in `period`. */
json_t *summary_list_periods(const char *root);

#endif
