/*
 * What the controllers reply to the check's pings, byte for byte: where a release of
 * CMON differs from what the check expects, this shows how.
 */
#ifndef CMONHA_REPORT_PINGS_H
#define CMONHA_REPORT_PINGS_H

#include "base/text.h"

struct ping {
	const char *name;    /* for a file: "cc2-10.0.0.102-9501-controller" */
	const char *summary; /* lines: the request, and what the check makes of it */
	const struct text *head; /* both as they came */
	const struct text *body;
};

typedef void ping_report(void *context, const struct ping *ping);

/*
 * Pings this host's controller wherever the check would, and those of all other nodes,
 * at once. It needs no cluster file.
 */
void pings_collect(ping_report *report, void *context);

#endif
