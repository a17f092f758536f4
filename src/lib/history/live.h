/*
 * The present state of this node's measurement, which the history service leaves in
 * memory for the check and the commands. It is a JSON object:
 *
 *	updated      when it was written, by clock_now()
 *	measures     false if no forward leads to a web UI
 *	url          where users open the web UI
 *	base_ms      what must be added to clock_now() to get the cluster's time
 *	base_since   since when that has held, by clock_now()
 *	served       whether users are served, by all nodes' results; null: unknown
 *	disputed     it is unknown because those results contradict each other
 *	since_ms     since when that is so
 *	behind_ms    from when on the summary is overdue; 0: it is not
 *	current      the span that this node is measuring
 *	recent       its last spans, which may not be in the archive yet
 */
#ifndef CMONHA_HISTORY_LIVE_H
#define CMONHA_HISTORY_LIVE_H

#include "host/event_log.h"

#define LIVE_FILE HISTORY_RUNTIME_DIRECTORY "/live.json"
/* The service writes the file at least every 4 s. */
#define LIVE_LIFE_MS 7000

/*
 * Returns the state for json_decref(), or NULL if the service has stopped writing it.
 */
json_t *live_read(const char *root);

/* Returns the cluster's time, or this machine's time if `live` is NULL. */
int64_t live_now(const json_t *live);

/* Scans the recent spans, and the current one too if the service has stopped. */
void live_scan_spans(const char *root, const struct event_scan *scan);

/* Returns the time from which the summary is outdated, or 0 if it is up to date. */
int64_t live_find_unknown_since(const char *root);

#endif
