/*
 * The note that this node is being worked on, and is not to have the virtual IP. It is
 * a file, so that it outlasts reboots and upgrades, and it ends by the wall clock.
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
 * {reason, author, since, until}, with seconds since the Epoch, for json_decref(). NULL
 * if the machine below the directory `root` is not drained, or no longer.
 */
json_t *drain_read(const char *root);
bool drain_is_on(const char *root);

/* 0, or -1 after a message. Removing the file ends it early. */
int
drain_begin(const char *root, const char *reason, const char *author, int64_t seconds);

/*
 * "by alice until 2026-12-25 14:30:00 UTC: new kernel". The caller frees it; NULL of
 * what is no drain.
 */
char *drain_describe(const json_t *drain);

#endif
