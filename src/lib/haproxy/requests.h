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
 * lacks the table, has none. Old workers count too.
 */
bool requests_are_under_way(time_t second);

/* Returns the same for the entries of one table, as HAProxy prints them. */
bool requests_began_by(const char *entries, time_t second);

#endif
