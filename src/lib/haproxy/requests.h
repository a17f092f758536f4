/*
 * The HTTP requests that the two HAProxys are working on, from their tables
 * cmonha_ui_requests. These have no GET requests and event streams, and nothing that is
 * only passed on as bytes.
 */
#ifndef CMONHA_HAPROXY_REQUESTS_H
#define CMONHA_HAPROXY_REQUESTS_H

#include <stdbool.h>
#include <time.h>

#include "base/clock.h"

/*
 * Returns whether a request that began no later than `second` is under way, or a
 * browser's write request of any age. A HAProxy that does not answer, or whose template
 * lacks the table, has none. The old workers of the users' HAProxy count too.
 */
bool requests_are_under_way(time_t second);

/*
 * Finds the IDs of the processes that reloads of the users' HAProxy have replaced, and
 * returns their number.
 */
#define OLD_WORKERS_MAX 16
size_t requests_find_old_workers(
    const char *root, clock_ms_t deadline, int pids[static OLD_WORKERS_MAX]);

/* Returns the same for the entries of one table, as HAProxy prints them. */
bool requests_began_by(const char *entries, time_t second);

#endif
