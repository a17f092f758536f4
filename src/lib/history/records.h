/*
 * Stores the cluster's history on this node's disk, in the "archive". There are two
 * types of record. An "event" is one change, such as the loss of a node, an outage, or
 * an administrator's command. A "span" is a stretch of time in which a node's test
 * requests through the virtual IP had the same result (span.h). Each type has a file
 * for each day in UTC, with one JSON object in each line, as in host/event_log.h. Every
 * node copies what the others have (measurement/replication.h), so that no record is
 * lost with its node.
 *
 * The archive must be bounded, but rotating one log is not enough: one night of a
 * flapping network would push out the months before it. So there are two limits.
 *
 *  - One day may use 512 KiB for events, and as much for spans. When a day fills up, it
 *    first refuses the events that say that a node was lost or is back, since those
 *    flap most. It refuses outages and commands last.
 *  - A node keeps 16 MiB of events and 8 MiB of spans, and then deletes the oldest
 *    days. Nothing is deleted for its age, because the clock may be wrong.
 *
 * For example, the link of cc3 flaps all night, and by 03:00 the events of that day
 * take 384 KiB. Further losses and returns of cc3 are dropped, and one "overflow" event
 * says that the day is incomplete. A move of the virtual IP at 08:00 is still stored,
 * because such events may fill 448 KiB, and so is a command at 09:00.
 *
 * Other nodes fetch the records over HTTP from the health check, our daemon cmonhachk,
 * in portions called "pages". In all functions, `root` is a directory that is put
 * before each path, and is "" for the running system. Times are milliseconds since the
 * Epoch.
 */
#ifndef CMONHA_HISTORY_RECORDS_H
#define CMONHA_HISTORY_RECORDS_H

#include "history/timeline.h"
#include "host/event_log.h"

#define DAY_MS INT64_C(86400000)

/*
 * This limits the bytes of all events, and half of it those of all spans. Ten nodes
 * that each record 100 events a day need 15 MB for 90 days.
 */
#define RECORDS_LIMIT (16 << 20)
/* This limits the bytes of one day's file, for each type of record. */
#define RECORDS_DAY_LIMIT (512 << 10)
/* A client requests at most this many pages, twice as many as a full archive has. */
#define RECORDS_PAGES_MAX 256

/* Each type of record has its own files and its own limit. */
enum record_type { RECORD_EVENT, RECORD_SPAN, RECORD_TYPES };

/*
 * Stores those records of the JSON array `events` that the archive lacks, and returns
 * whether there were any. Despite its name, the array has spans if `type` says so.
 * While the disk is full, the records of today and yesterday go to a "spare" file below
 * /run.
 */
bool records_add(const char *root, enum record_type type, const json_t *events);

/*
 * Copies into the archive the events from `since` on that this node's daemons and
 * commands have written to their own logs (host/event_log.h). It also copies the
 * records in the spare files. Returns whether any record was new.
 */
bool records_add_own(const char *root, int64_t since);

/*
 * Adds all records to the timeline, which is the history in memory (timeline.h): those
 * of the archive, and those that have yet to reach it. A record may be added more than
 * once.
 */
void records_read_all(const char *root, struct timeline *timeline);

/*
 * Returns one page of records, as {events or spans, next_ms} for json_decref(). A page
 * has each record from `since` on once, for one or more whole days, and is smaller than
 * 1 MiB. If there are further days, `next_ms` is where the next page begins.
 */
json_t *records_read_page(const char *root, enum record_type type, int64_t since);

/*
 * Returns a new array with {since_ms, sum} for each day, the oldest first. The sum is a
 * checksum that ignores the order of the records, so two nodes have the same sum for a
 * day if they have the same records of it.
 */
json_t *records_list_days(const char *root, enum record_type type);

/*
 * Returns {events or spans, days} for json_decref(). It has the records that may not be
 * in the archive yet, and the result of records_list_days(), by which a client skips
 * the days that it already has. The health check serves this when a page's path has
 * RECORDS_INDEX_SUFFIX.
 */
json_t *records_read_index(const char *root, enum record_type type);
#define RECORDS_INDEX_SUFFIX "&days"

/*
 * Detects duplicates: adds a key for the record to `known`, a JSON object that serves
 * as a set. Returns whether that key is new.
 */
bool records_remember(json_t *known, const json_t *event);

/*
 * Returns the URL path at which a health check serves the page that begins at `since`.
 * The caller frees the path.
 */
char *records_page_path(enum record_type type, int64_t since);

/* Returns the array of records in a page, or NULL if the page lacks that array. */
json_t *records_of_page(const json_t *page, enum record_type type);

#endif
