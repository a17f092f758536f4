/*
 * Passes the "summary", a digest of the last month's outages and their causes
 * (analysis.h), from one of our daemons to another, in a file below /run. The history
 * service writes it; that daemon tests whether users are served, and keeps the records.
 * The health check, cmonhachk, reads it for the cluster's status page and the metrics.
 *
 * The health check must answer HAProxy's checks promptly, so it cannot read and analyze
 * months of records itself. Together with the latest test results (live.h), the summary
 * also tells whether users are served now, and since when.
 *
 * In all functions, `root` is a directory that is put before each path, and is "" for
 * the running system. Times are milliseconds since the Epoch.
 */
#ifndef CMONHA_HISTORY_SUMMARY_H
#define CMONHA_HISTORY_SUMMARY_H

#include "cluster/cluster.h"
#include "history/availability.h"
#include "history/timeline.h"
#include "host/event_log.h"

#define SUMMARY_FILE HISTORY_RUNTIME_DIRECTORY "/summary.json"

/*
 * The summary has at most this many incidents with downtime, and as many without. The
 * cluster page lists this many. An incident is a group of related events, such as a
 * failure and its failover.
 */
#define SUMMARY_INCIDENTS 15

/*
 * Analyzes the records of all nodes, which merge.h must have merged, and writes the
 * summary. Returns the time at which the summary must be written again even without new
 * records, because a node's maintenance period (a "drain") expires then. Returns 0 if
 * there is no such time.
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
 * know them. `measuring` says that this node sends test requests, and `disputed` that
 * the nodes' results contradict each other. `url` is where users open ClusterControl,
 * or null.
 */
json_t *summary_find_service(const char *root);

/*
 * Returns the time range from the summary's oldest record until now. It is valid for as
 * long as the result of summary_read().
 */
struct time_range summary_time_range(const char *root);

/*
 * Returns a new array with the result of availability_make() for the last hour, day,
 * week and month (`periods` in availability.h). Each also has the period's name in
 * `period`, and in `recorded_ms` for how much of the period it is known whether users
 * were served.
 */
json_t *summary_list_periods(const char *root);

#endif
