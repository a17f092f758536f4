/*
 * The events of all nodes, as this one keeps them: a file for each day in UTC, in the
 * format of host/event_log.h. Each watcher copies what the others have (see
 * watch/archivist.h), so no event is lost with its node.
 *
 * A day has a limit of its own, so that a night of flapping cannot push out the months
 * before it. The oldest days go when all are too large, and never by the clock, which
 * may be wrong.
 */
#ifndef CMONHA_HISTORY_RECORDS_H
#define CMONHA_HISTORY_RECORDS_H

#include "host/event_log.h"

#define RECORDS_DIRECTORY EVENT_LOG_DIRECTORY "/days"

#define DAY_MS INT64_C(86400000)

/* Bytes. Ten nodes that each record 100 events a day need 15 MB for 90 days. */
#define RECORDS_LIMIT (16 << 20)
/* The last quarter of a day's room is for outages and commands. */
#define RECORDS_DAY_LIMIT (512 << 10)
/* How many pages a reader asks for at most: twice as many as a full archive has. */
#define RECORDS_PAGES_MAX 256

/*
 * Keeps those events of the array that the machine below `root` lacks. Returns whether
 * there were any. While the disk is full, those of the last day are kept in memory.
 */
bool records_add(const char *root, const json_t *events);

/* The same of the machine's own logs from that time on, and of what is in memory. */
bool records_add_own(const char *root, int64_t since);

/* Of the archive and the machine's own logs. An event may come more than once. */
void records_scan(const char *root, const struct event_scan *scan);

/*
 * {events, next_ms} for json_decref(): each event from that time on once, for as many
 * whole days as stay below 1 MiB. `next_ms` is where the rest begins, if there is one.
 */
json_t *records_read_page(const char *root, int64_t since);

#endif
