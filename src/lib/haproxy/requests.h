/*
 * The HTTP requests that HAProxy is working on, from its table cmonha_ui_requests. The
 * table has no GET requests, nor those in connections whose TLS it passes on.
 */
#ifndef CMONHA_HAPROXY_REQUESTS_H
#define CMONHA_HAPROXY_REQUESTS_H

#include <stdbool.h>
#include <time.h>

/*
 * Returns whether a request that began no later than `second` is under way, or a
 * browser's write request of any age. Returns false if HAProxy does not answer, or its
 * template lacks the table.
 */
bool requests_are_under_way(time_t second);

#endif
