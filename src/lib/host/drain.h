/*
 * A drain records that this node is under maintenance and must not hold the virtual IP.
 * It is a file, so that it outlasts reboots and upgrades, and it expires by the wall
 * clock. It is suspended while that clock is more than a day before its beginning.
 */
#ifndef CMONHA_HOST_DRAIN_H
#define CMONHA_HOST_DRAIN_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/paths.h"

#define DRAIN_FILE     STATE_DIRECTORY "/drain"
#define DRAIN_TEXT_MAX 200 /* bytes of a reason or an author */

/*
 * Returns {reason, author, since, until}, with times in seconds since the Epoch, or
 * NULL if the machine below `root` is not drained or the drain is not in force. The
 * caller calls json_decref(). While the file cannot be read, its last contents count,
 * so only one thread of a process may call these functions.
 */
json_t *drain_read(const char *root);
bool drain_is_on(const char *root);

/* Returns 0, or -1 after logging an error. Removing the file ends the drain early. */
int
drain_begin(const char *root, const char *reason, const char *author, int64_t seconds);

/*
 * Returns a text such as "by alice until 2026-12-25 14:30:00 UTC: new kernel", or NULL
 * if `drain` is not an object. The caller frees the text.
 */
char *drain_describe(const json_t *drain);

#endif
