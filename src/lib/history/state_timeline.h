/*
 * The state of the cluster while a merged timeline is replayed, and the spans of time
 * in which each node led, held the virtual IP, was drained or was down. The module is
 * pure.
 *
 * A node that is cut off reports that all others are lost, and that there is no leader.
 * Such events are not believed, nor is a loss that another running node does not share.
 */
#ifndef CMONHA_HISTORY_STATE_TIMELINE_H
#define CMONHA_HISTORY_STATE_TIMELINE_H

#include "cluster/cluster.h"
#include "history/timeline.h"

enum timeline_state {
	STATE_LEADER,
	STATE_ACTIVE,
	STATE_DRAINED,
	STATE_DOWN,
	STATE_COUNT
};

/* Returns "led", "held", "drained" or "away". */
const char *timeline_state_name(enum timeline_state state);

struct state_timeline {
	const struct timeline *timeline;
	const struct cluster *cluster;
	int64_t next_slot_change; /* when the next slot passes to another name */
	int64_t since;            /* spans that end before this time are not listed */
	node_set listed; /* the nodes in the cluster file, or with a recorded removal */
	node_set
	    installed; /* the nodes seen so far; one not yet installed is not lost */
	node_set holding, drained, down;
	node_set taking_users; /* the proxies that take users behind a load balancer */
	/*
	 * These are the latest leader and holder, even while there is none, or NOBODY.
	 */
	int leader, holder;
	bool has_leader;
	size_t spans_read; /* how many of the timeline's spans have been followed */
	struct timeline_node {
		const struct name *name;
		/*
		 * The times of the watcher's first event and of the node's latest one
		 * so far.
		 */
		int64_t first, last;
		int64_t drain_end;
		int64_t measured_until;
		/* Who reports this node as lost, and who of them is believed. */
		node_set reported_lost_by, believed_lost_by;
		int64_t open[STATE_COUNT]; /* when the open span began; or 0 */
		json_t *spans[STATE_COUNT];
	} nodes[SLOTS];
};

void state_timeline_begin(struct state_timeline *states,
    const struct timeline *timeline, const struct cluster *cluster, int64_t since);

/* Begins the state of each slot afresh that has passed to another name by `time`. */
void state_timeline_assign_slots(struct state_timeline *states, int64_t time);

/*
 * Ends the next drain that expires by `time`, and returns its end, or 0 if there is
 * none.
 */
int64_t state_timeline_expire_drain(struct state_timeline *states, int64_t time);

/* Follows the next event. Returns whether it is believed, and changes anything. */
bool state_timeline_replay(struct state_timeline *states, const struct event *event);

/*
 * Returns {NODE: {led, held, drained, away}} for json_decref(). Each is a flat array of
 * the begin and the end of its spans; an open span has no end.
 */
json_t *state_timeline_end(struct state_timeline *states);

#endif
