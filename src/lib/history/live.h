/*
 * Reads what this node knows at present about whether users are served. Our daemon on
 * each node, the "history service" (measurement/main.c), measures that with test
 * requests through the virtual IP to ClusterControl's web UI. It stores the results as
 * "spans", which are stretches of time with the same result (span.h). It also keeps its
 * latest state in a file below /run, for the status pages and the commands of
 * cmonha-ui.
 *
 * Times are milliseconds, and clock_now() is this machine's monotonic clock. The file
 * is a JSON object with these fields:
 *
 *   updated     when the file was written, by clock_now()
 *   measures    false if HAProxy has no port for a web UI, so that nothing is measured
 *   url         the URL at which users open the web UI
 *   base_ms     what must be added to clock_now() to get the cluster's time, which
 *               is the time that the nodes agree on (measurement/cluster_clock.h)
 *   base_since  since when base_ms has been in effect, by clock_now()
 *   served      whether users are served, by all nodes' results; null if unknown
 *   disputed    true if `served` is null because the results contradict each other
 *   since_ms    since when `served` has had its value, by the cluster's time
 *   behind_ms   since when the service has been late in updating the summary, its
 *               digest of the last month (summary.h), by the cluster's time; or 0
 *   current     the span that this node is measuring, which has not ended yet
 *   recent      this node's latest ended spans, which may not be on disk yet
 */
#ifndef CMONHA_HISTORY_LIVE_H
#define CMONHA_HISTORY_LIVE_H

#include "host/event_log.h"

#define LIVE_FILE HISTORY_RUNTIME_DIRECTORY "/live.json"
/* The service writes the file at least every 4 s, so one of this age is stale. */
#define LIVE_LIFE_MS 7000

/*
 * Returns the file's contents for json_decref(), or NULL if the file is missing or
 * stale. Here and below, `root` is a directory that is put before the file's path; it
 * is "" for the running system.
 */
json_t *live_read(const char *root);

/*
 * Returns the cluster's time now, in milliseconds since the Epoch. `live` is the result
 * of live_read(). If that is NULL, this machine's wall clock is used.
 */
int64_t live_now(const json_t *live);

/*
 * Calls the callback of `scan` (host/event_log.h) for each span of `recent` that ends
 * in the scan's time range. If the service has stopped, its current span has ended too,
 * and is included.
 */
void live_scan_spans(const char *root, const struct event_scan *scan);

/*
 * Returns the cluster's time from which the summary is outdated, because the service is
 * overdue or has stopped. Returns 0 if the summary is up to date.
 */
int64_t live_find_unknown_since(const char *root);

#endif
