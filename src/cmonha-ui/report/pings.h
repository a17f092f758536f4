/*
 * Captures the controllers' replies to the check's pings, byte for byte. They show how
 * a release of CMON differs from what the check expects.
 */
#ifndef CMONHA_REPORT_PINGS_H
#define CMONHA_REPORT_PINGS_H

#include "base/text.h"

struct ping {
	const char *name; /* a file name: "cc2-10.0.0.102-9501-controller" */
	/* These lines give the request, and how the check interprets the reply. */
	const char *summary;
	const struct text *head; /* head and body are as received */
	const struct text *body;
};

typedef void ping_report(void *context, const struct ping *ping);

/*
 * Pings this host's controller wherever the check would, and those of all other nodes,
 * at once. It needs no cluster file.
 */
void pings_collect(ping_report *report, void *context);

#endif
