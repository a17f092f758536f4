/*
 * Keeps a node's test requests below a firewall's limit on connections from one source,
 * such as that of "ufw limit". Each node sends those requests through the virtual IP,
 * to record whether users are served (requests.h).
 *
 * Each request normally has a new connection, which makes 20 a minute from each of
 * three nodes. Always reusing one connection would stay below any limit, but an open
 * connection still works when the listening socket is broken or the firewall is closed,
 * so outages would go unseen. Ignoring a limit is no option either. All these
 * connections go to the "holder", the node that has the virtual IP. They would use up
 * the limit there, which would then also block the "probes": separate requests by which
 * the nodes test each other's HAProxy, to decide on a failover. The holder would then
 * look broken, although it serves its users.
 *
 * So a node whose connections are refused pauses. It begins to do so only if its
 * failures cannot change the combined result of all nodes (history/span.h): either a
 * node other than the holder gets through, or the holder itself reports a defect. If
 * the port accepts connections again after the pause, either it has been repaired, or a
 * limit has expired. If that happens twice within an hour, the node assumes a limit,
 * and reuses its connections for a day.
 *
 * For example, cc1 is the holder, and from 10:00:00 its limit blocks cc3. The requests
 * of cc2 still succeed. After ten refusals, at about 10:00:10, cc3 tries only every
 * 35 s, and records in between that it cannot connect. At about 10:00:45 it gets
 * through and returns to its usual pace, so it is soon blocked again. When the port has
 * reopened for the second time, cc3 keeps each connection for 35 s.
 *
 * The limit is found again after each such day, so the cluster's status shows warnings
 * for a few minutes a day. The warnings are permanent only if the limit is too low even
 * for the probes. The module does no I/O, and its times are those of the monotonic
 * clock_now().
 */
#ifndef CMONHA_MEASUREMENT_PACE_H
#define CMONHA_MEASUREMENT_PACE_H

#include <stddef.h>

#include "measurement/node_report.h"

/* One node's recent connections to the holder. The structure starts zeroed. */
struct pace {
	/*
	 * This is the holder's index in `reports` plus 1. It is 0 if there is no
	 * holder, or several. When it changes, the refusals are forgotten.
	 */
	size_t holder;
	/*
	 * The holder reported a defect at the last pace_choose(). When that defect
	 * clears, a new connection is tried at once.
	 */
	bool had_defect;
	/* This node skips its requests, except for one every 35 s. */
	bool pauses;
	/*
	 * The holder has recently refused this many connections. The count stops at 10.
	 */
	int refusals;
	/* The last connection was refused at this time. */
	clock_ms_t refused;
	/*
	 * At this time a connection was last given up, or tried during a pause. The
	 * 35 s count from here.
	 */
	clock_ms_t closed;
	/* At this time a connection last succeeded after a series of refusals. */
	clock_ms_t reopened;
	/* A limit is assumed until this time, so connections are reused. */
	clock_ms_t reuses_until;
};

enum pace_step {
	PACE_CLOSE, /* Send the request, and close its connection. */
	PACE_KEEP,  /* Send the request, and keep its connection for the next. */
	PACE_SKIP,  /* Send nothing, and assume that the port is still closed. */
};

/*
 * Decides how to send the next request, by what each of the `count` nodes has last
 * reported about itself (node_report.h).
 */
enum pace_step pace_choose(
    struct pace *pace, const struct node_report *reports, size_t count, clock_ms_t now);

/* Records whether a request got a connection. Call this when the request has ended. */
void pace_note(struct pace *pace, bool has_connected, clock_ms_t now);

#endif
