/*
 * Keeps the measurement below a per-source connection limit. A request normally has a
 * new connection, because an open one passes a broken socket and a closed firewall.
 * But those connections load only the holder, which would look worse than the others.
 *
 * So a node that is turned away pauses, as long as its result would change nothing. A
 * port that then opens again has been repaired, or has a limit. If that happens twice,
 * the node reuses its connections. The functions are pure, and times are those of
 * clock_now().
 *
 * Without a limit, each of three nodes makes 20 connections a minute. With one, there
 * are warnings for a few minutes a day, and lasting ones only if it bars the watcher's
 * probes too.
 */
#ifndef CMONHA_MEASUREMENT_PACE_H
#define CMONHA_MEASUREMENT_PACE_H

#include <stddef.h>

#include "measurement/node_report.h"

/* This structure starts zeroed. */
struct pace {
	size_t holder; /* its index, counted from 1 */
	bool had_defect;
	bool pauses;
	int refusals; /* the recent ones by this holder */
	clock_ms_t refused, closed, reopened, reuses_until;
};

enum pace_step {
	PACE_CLOSE, /* send the request, and close its connection */
	PACE_KEEP,  /* send it, and keep the connection for the next one */
	PACE_SKIP,  /* send nothing, and take the port to be closed still */
};

/* Decides on the next request, by the last reports of all `count` nodes. */
enum pace_step pace_choose(
    struct pace *pace, const struct node_report *reports, size_t count, clock_ms_t now);

/* Call this when a request has ended. */
void pace_note(struct pace *pace, bool has_connected, clock_ms_t now);

#endif
