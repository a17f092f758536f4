/*
 * Reads the present state of this node's measurement. The history service
 * (measurement/main.c) keeps it in a file below /run, for the health check and the
 * commands. The file is a JSON object with these fields:
 *
 *   updated     when the file was written, by clock_now()
 *   measures    false if no forward leads to a web UI, so that nothing is measured
 *   url         the URL at which users open the web UI
 *   base_ms     what must be added to clock_now() to get the cluster's time, which
 *               is the time that the nodes agree on (measurement/cluster_clock.h)
 *   base_since  since when base_ms has been in effect, by clock_now()
 *   served      whether users are served, by all nodes' results; null if unknown
 *   disputed    true if `served` is null because the results contradict each other
 *   since_ms    since when `served` has had its value, by the cluster's time
 *   behind_ms   from when on the summary (summary.h) is overdue, or 0 if it is not
 *   current     the span (span.h) that this node is measuring
 *   recent      this node's latest ended spans, which the archive may still lack
 */
#ifndef CMONHA_HISTORY_LIVE_H
#define CMONHA_HISTORY_LIVE_H

#include "host/event_log.h"

#define LIVE_FILE HISTORY_RUNTIME_DIRECTORY "/live.json"
/* The service writes the file at least every 4 s, so one of this age is stale. */
#define LIVE_LIFE_MS 7000

/*
 * Returns the state of the machine below `root` for json_decref(), or NULL if the
 * service has stopped writing it.
 */
json_t *live_read(const char *root);

/* Returns the cluster's time, or this machine's time if `live` is NULL. */
int64_t live_now(const json_t *live);

/*
 * Passes the recent spans to the scan. If the service has stopped, its current span has
 * ended too, and is included.
 */
void live_scan_spans(const char *root, const struct event_scan *scan);

/*
 * Returns the time from which the summary is outdated, because the service is overdue
 * or has stopped. Returns 0 if the summary is up to date.
 */
int64_t live_find_unknown_since(const char *root);

#endif
