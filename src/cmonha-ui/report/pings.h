/*
 * Captures the controllers' replies to the check's pings, byte for byte. They show how
 * a release of CMON differs from what the check expects.
 */
#ifndef CMONHA_REPORT_PINGS_H
#define CMONHA_REPORT_PINGS_H

#include "base/text.h"

/*
 * `name` is a file name: "cc2-10.0.0.102-9501-controller". The first lines of `head`
 * give the request, and how the check interprets the reply. The rest is as received.
 */
typedef void ping_report(
    void *context, const char *name, const struct text *head, const struct text *body);

/*
 * Pings this host's controller wherever the check would, and those of all other nodes,
 * at once. It needs no cluster file.
 */
void pings_collect(ping_report *report, void *context);

#endif
