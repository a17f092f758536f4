/*
 * Reads from HAProxy's tables what the guards of haproxy.cfg have refused in the last
 * hour.
 */
#ifndef CMONHA_HAPROXY_REFUSALS_H
#define CMONHA_HAPROXY_REFUSALS_H

#include "base/address.h"

#define REFUSED_CONNECTIONS "cmonha_ui_refused_connections"
#define REFUSED_CHANGES     "cmonha_ui_refused_changes"

/* The commands for HAProxy's socket whose output refusals_read() needs. */
#define REFUSALS_QUERY "show table " REFUSED_CONNECTIONS ";show table " REFUSED_CHANGES

struct refusals {
	long long count;
	int clients;
	struct address most; /* the client with the most refusals */
};

/*
 * Returns zeroes if the output lacks the table, as it does with an administrator's copy
 * of a template.
 */
struct refusals refusals_read(const char *output, const char *table);

#endif
