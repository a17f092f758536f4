/*
 * What the history service leaves in memory for the check, whose pages and metrics then
 * need not read months of events: the chronicle of the last month, and whether users
 * are served now.
 */
#ifndef CMONHA_HISTORY_SUMMARY_H
#define CMONHA_HISTORY_SUMMARY_H

#include "cluster/cluster.h"
#include "history/availability.h"
#include "history/timeline.h"
#include "host/event_log.h"

#define SUMMARY_FILE HISTORY_RUNTIME_DIRECTORY "/summary.json"

/* How many incidents the page lists. */
#define SUMMARY_INCIDENTS 15

/*
 * Makes it from a merged timeline, on the machine below `root`. Returns when it is due
 * again without an event, by the wall clock; or 0.
 */
int64_t summary_write(
    const char *root, const struct cluster *cluster, const struct timeline *timeline);

/*
 * It is parsed only after a change, and lasts until the next call, which must be of the
 * same thread. NULL: there is none.
 */
const json_t *summary_read(const char *root);

/*
 * Returns {served, since_ms, measuring, url} for json_decref(). The first two are null
 * if this node does not know them.
 */
json_t *summary_find_service(const char *root);

/* Returns a review of the summary that ends now. It lasts as long as summary_read()
 * says. */
struct review summary_review(const char *root);

/* A new array: the availability of each period, with its name in `period`. */
json_t *summary_list_periods(const char *root);

#endif
