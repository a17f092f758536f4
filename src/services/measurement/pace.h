/*
 * Keeps the measurement below a per-source connection limit. A request normally has a
 * new connection, because an open one would still work with a broken listening socket
 * or a closed firewall. But those connections all go to the holder of the virtual IP,
 * so a limit would make it look worse than the other proxies.
 *
 * So a node whose connections are refused pauses, provided that the combined result
 * does not depend on it. A port that then opens again has been repaired, or has a
 * limit. If that happens twice, the node reuses its connections. The functions are
 * pure, and times are those of clock_now().
 *
 * Without a limit, each of three nodes makes 20 connections a minute. With a limit,
 * there are warnings for a few minutes a day, and lasting ones only if the limit blocks
 * the watcher's probes too.
 */
#ifndef CMONHA_MEASUREMENT_PACE_H
#define CMONHA_MEASUREMENT_PACE_H

#include <stddef.h>

#include "measurement/node_report.h"

/* One node's recent connections to the holder. The structure starts zeroed. */
struct pace {
	size_t holder; /* the only holder's position, counted from 1, or 0 */
	bool had_defect;
	bool pauses;
	int refusals; /* the number of recent refusals by the holder */
	clock_ms_t refused, closed, reopened, reuses_until;
};

enum pace_step {
	PACE_CLOSE, /* send the request, and close its connection */
	PACE_KEEP,  /* send the request, and keep its connection for the next */
	PACE_SKIP,  /* send nothing, and assume that the port is still closed */
};

/* Decides on the next request, by the last reports of all `count` nodes. */
enum pace_step pace_choose(
    struct pace *pace, const struct node_report *reports, size_t count, clock_ms_t now);

/* Counts the request's refusal or success. Call this when a request has ended. */
void pace_note(struct pace *pace, bool has_connected, clock_ms_t now);

#endif
