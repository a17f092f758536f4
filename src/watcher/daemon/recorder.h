/*
 * Turns the changes in what the watcher knows into events for host/event_log.h: who
 * leads, which nodes answer, and whether this one has the virtual IP. Events only
 * explain outages; measurement/ measures them.
 */
#ifndef CMONHA_DAEMON_RECORDER_H
#define CMONHA_DAEMON_RECORDER_H

#include "daemon/watched.h"
#include "plan/applied.h"

struct recorder {
	/*
	 * The last recorded state is {leader, is_active, lost: {NAME: true}, names:
	 * {ADDRESS: NAME}}.
	 */
	json_t *known;
	bool is_changed; /* `known` has yet to be saved for the next watcher */
	bool has_joined;
	/* After its address has returned, a node has until then to find the leader. */
	clock_ms_t leader_due;
};

/* Continues where the previous watcher stopped, unless the node has booted since. */
void recorder_open(struct recorder *recorder);

/*
 * Call this after every event. A host that lacks the node's address records only the
 * release of a virtual IP that it has taken as that node.
 */
void recorder_run(struct recorder *recorder, const struct watched *now,
    const struct applied *applied);

#endif
