/*
 * Stores that this node is "drained": it is under maintenance, and must not hold the
 * virtual IP or take users from a load balancer. cli/drain.c writes this record, and
 * the watcher acts on it.
 *
 * Stopping keepalived would not be enough, because maintenance usually includes a
 * reboot or an upgrade, which would start it again. So the drain is a file. A forgotten
 * drain would cost the cluster a proxy for good, so it also expires, by the wall clock.
 *
 * For example, cc1 is drained at 10:00 for the default 30 minutes. It reboots at 10:05,
 * and still cannot take the virtual IP. Nobody runs "undrain", so at 10:30 cc1 becomes
 * a candidate again. The file stays behind. If cc1 later boots with its clock set to
 * 1970, that old drain must not return. So a drain does not count while the clock is
 * more than a day before its beginning.
 */
#ifndef CMONHA_HOST_DRAIN_H
#define CMONHA_HOST_DRAIN_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/paths.h"

#define DRAIN_FILE STATE_DIRECTORY "/drain"
/* A drain's reason and its author may each have this many bytes. */
#define DRAIN_TEXT_MAX 200

/*
 * Returns the drain as {reason, author, since, until} for json_decref(), with times in
 * seconds since the Epoch. Returns NULL if no drain is in force on the machine below
 * `root`. While the file cannot be read, its last contents count. Those are kept in a
 * static variable, so only one thread of a process may call this or drain_is_on().
 */
json_t *drain_read(const char *root);
bool drain_is_on(const char *root);

/*
 * Records a drain that lasts for `seconds` from now. Returns 0, or -1 after logging an
 * error. Removing DRAIN_FILE ends the drain early.
 */
int
drain_begin(const char *root, const char *reason, const char *author, int64_t seconds);

/*
 * Returns a text such as "by alice until 2026-12-25 14:30:00 UTC: new kernel", or NULL
 * if `drain` is not an object. The caller frees the text.
 */
char *drain_describe(const json_t *drain);

#endif
