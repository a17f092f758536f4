/*
 * The events that this node has seen are stored as JSON objects, one on each line, in
 * files that outlast reboots and that everybody may read. history/timeline.h merges
 * those of all nodes, and status.schema.json documents their fields.
 *
 * There are three logs on the disk, so that each has one writer at a time, and so that
 * a flapping network cannot push out what administrators have done. They have only the
 * latest events; history/records.h keeps those of all nodes for months.
 */
#ifndef CMONHA_HOST_EVENT_LOG_H
#define CMONHA_HOST_EVENT_LOG_H

#include <jansson.h>
#include <stdint.h>

#include "base/address.h"
#include "base/paths.h"
#include "base/text.h"

/*
 * The logs have their own directory, because the watcher treats a change in
 * STATE_DIRECTORY as an apply.
 */
#define EVENT_LOG_DIRECTORY STATE_DIRECTORY "/events"
#define EVENT_LOG_WATCHER   EVENT_LOG_DIRECTORY "/watcher"
#define EVENT_LOG_COMMANDS  EVENT_LOG_DIRECTORY "/commands"
/* This file exists once this node has been part of a running cluster. */
#define JOINED_FILE EVENT_LOG_DIRECTORY "/served"
/* The history service owns these two directories. */
#define RECORDS_DIRECTORY         EVENT_LOG_DIRECTORY "/days"
#define HISTORY_RUNTIME_DIRECTORY RUNTIME_DIRECTORY "/history"
#define EVENT_LOG_OUTAGES         RECORDS_DIRECTORY "/outages"
/*
 * The events for which the disk had no room stay in memory until other nodes have
 * copied them.
 */
#define EVENT_RUNTIME_DIRECTORY RUNTIME_DIRECTORY "/events"
#define EVENT_LOG_SPARE         EVENT_RUNTIME_DIRECTORY "/spare"

/* A log of this many bytes gets the suffix ".1", and replaces the one before. */
#define EVENT_LOG_LIMIT (64 * 1024)
/* How many events /status has, and the cluster page shows. */
#define EVENT_LOG_LATEST 12

/*
 * An event with this member comes from a version that measures, and does not imply that
 * users were served.
 */
#define EVENT_MEASURED "measured"

/* Returns a new event with the current time, seen by `observer`. `node` may be NULL. */
json_t *event_log_make(const char *kind, const char *node, const char *observer);

/*
 * Sets a member to foreign text, which is cut and made printable. Ignores NULL and "".
 */
void event_log_set_text(json_t *event, const char *name, const char *text);

/* Returns the name of the user who started this command. */
const char *event_log_author(void);

/*
 * Both append lines to the file at `path` and wait until they are on the disk; the
 * second rotates it at EVENT_LOG_LIMIT. They return 0, or -1 after logging an error.
 */
int event_log_write(const char *path, const struct text *lines);
int event_log_append(const char *path, const struct text *lines);

/* Appends a line to one of root's logs, or else to EVENT_LOG_SPARE. */
void event_log_keep(const char *path, const struct text *line);

/*
 * Appends an event to EVENT_LOG_COMMANDS; the caller holds the machine's lock. A
 * failure is reported, and is no reason for the command to fail. A host that lacks the
 * address of the event's observer records nothing, since it may be a clone.
 */
void event_log_record(const json_t *event, const struct address *observer);

/*
 * Returns a new array with at most the `count` latest events of the machine below the
 * directory `root`, the oldest first. Lines that a loss of power has damaged are
 * skipped.
 */
json_t *event_log_read(const char *root, size_t count);

/*
 * A scan calls `take` for each event from `since` until before `until`, in the order of
 * the files.
 */
struct event_scan {
	int64_t since, until;
	void (*take)(json_t *event, void *context);
	void *context;
};

/* These scan one file, a log with its older half, and all logs below `root`. */
void event_log_scan_file(const char *path, const struct event_scan *scan);
void event_log_scan_rotated(const char *path, const struct event_scan *scan);
void event_log_scan(const char *root, const struct event_scan *scan);

/* Returns a stamp that changes whenever the machine below `root` records an event. */
uint64_t event_log_stamp(const char *root);

#endif
