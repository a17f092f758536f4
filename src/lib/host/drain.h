/*
 * Stores that this node is "drained": it is under maintenance, and users must go to the
 * other nodes. A drained node must not have the virtual IP. In a cluster that has the
 * site's own load balancer instead of a virtual IP, it fails that load balancer's
 * health check, so that no users are sent to it. The command `cmonha-ui drain`
 * (cli/drain.c) writes this record. The watcher, our root daemon on each node that
 * steers keepalived, acts on it.
 *
 * Stopping keepalived would not be enough, because maintenance usually includes a
 * reboot or an upgrade, which would start keepalived again. So the drain is a file. A
 * forgotten drain would leave the cluster one node short for good, so a drain also
 * expires, by the wall clock.
 *
 * For example, cc1 is drained at 10:00 for the default 30 minutes. It reboots at 10:05,
 * and still cannot take the virtual IP. The administrator forgets to end the drain with
 * `cmonha-ui undrain`, so it expires at 10:30, and cc1 may be elected again. The file
 * stays behind. If cc1 later boots with its clock set to 1970, the drain's end lies in
 * the future again, but that old drain must not return. So a drain does not count while
 * the clock is more than a day before its beginning.
 *
 * In these functions, `root` is a directory that is put before the file's path. It is
 * "" for the running system.
 */
#ifndef CMONHA_HOST_DRAIN_H
#define CMONHA_HOST_DRAIN_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/paths.h"

#define DRAIN_FILE STATE_DIRECTORY "/drain"
/*
 * drain_begin() cuts the reason and the author of a drain to this many bytes each. The
 * command refuses a longer --reason beforehand.
 */
#define DRAIN_TEXT_MAX 200

/*
 * Returns the drain as {reason, author, since, until} for json_decref(), with times in
 * seconds since the Epoch. Returns NULL if no drain is in force, which includes a file
 * that is missing or is not valid JSON. If reading fails for another reason, such as an
 * I/O error, the contents from this process's last successful read count, so that the
 * error does not end the drain. Those are kept in a static variable, so only one thread
 * of a process may call this or drain_is_on().
 */
json_t *drain_read(const char *root);
/* Returns whether drain_read() finds a drain in force. */
bool drain_is_on(const char *root);

/*
 * Records a drain that lasts for `seconds` from now. `reason` is the administrator's
 * text, which may be "", and `author` names who has asked for the drain. Returns 0, or
 * -1 after logging an error. Removing DRAIN_FILE ends the drain early.
 */
int
drain_begin(const char *root, const char *reason, const char *author, int64_t seconds);

/*
 * Puts a result of drain_read() into words. Returns a text such as "by alice until
 * 2026-12-25 14:30:00 UTC: new kernel", or NULL if `drain` is not an object. The caller
 * frees the text.
 */
char *drain_describe(const json_t *drain);

#endif
