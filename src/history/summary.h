/*
 * What the watcher leaves in memory for the check, whose pages and metrics then need
 * not read months of events: the chronicle of the last month, and whether users are
 * served now.
 */
#ifndef CMONHA_HISTORY_SUMMARY_H
#define CMONHA_HISTORY_SUMMARY_H

#include "cluster/cluster.h"
#include "history/availability.h"
#include "host/event_log.h"

#define SUMMARY_FILE EVENT_RUNTIME_DIRECTORY "/summary.json"
/* The state of watch/recorder.h, with `is_served` and `served_until_ms`. */
#define RECORDER_FILE RUNTIME_DIRECTORY "/recorded.json"

/* How many incidents the page lists. */
#define SUMMARY_INCIDENTS 15

/*
 * Makes it from the archive of the machine below `root`. Returns when it is due again
 * without an event, by the wall clock; or 0.
 */
int64_t summary_write(const char *root, const struct cluster *cluster);

/*
 * It is parsed only after a change, and lasts until the next call, which must be of the
 * same thread. NULL: there is none.
 */
const json_t *summary_read(const char *root);

/*
 * {served, since_ms} for json_decref(): whether this node finds users served, and since
 * when that is so. Each is null if it does not know.
 */
json_t *summary_find_service(const char *root);

/* A new array: the availability of each period, with its name in `period`. */
json_t *summary_list_periods(const char *root);

#endif
