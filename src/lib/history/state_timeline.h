/*
 * Replays the events of a merged timeline (merge.h), and keeps the state of the cluster
 * after each. The result says for each node when it was the leader, active, drained or
 * down. A node is "active" while it has the virtual IP or, behind a load balancer,
 * while it takes users. The cluster page draws these intervals, and analysis.h uses the
 * state to tell what each event has changed.
 *
 * Believing every event is not enough. A node that is cut off records that all others
 * are lost and that there is no leader, although users notice nothing. So the loss of a
 * node is not believed in these cases:
 *
 *  - All nodes that report it are down themselves, or a larger number of nodes reports
 *    them as lost within 5 s.
 *  - A third node is running, and has not reported the loss.
 *  - The lost node is in the cluster file, but has not been installed yet.
 *
 * Likewise, "there is no leader" is believed only from a node that is not down, and
 * that has not lost sight of a leader that is still up.
 *
 * For example, cc1 is the leader and active, and cc3 is cut off at 10:00:00. cc3
 * records that cc1 and cc2 are lost, and at 10:00:01 both of those record that cc3 is
 * lost. Two nodes outvote one, so only cc3 is down. At 10:00:03 cc3 records that there
 * is no leader and that it has taken the virtual IP. Both events are ignored, and cc1
 * remains the leader and active throughout.
 *
 * The module does no I/O. Nodes are identified by their slots (names.h).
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

/*
 * Returns the state's name in JSON: "led", "held", "drained" or "away". The health
 * check reads these names from the summary, and the page's style uses them.
 */
const char *timeline_state_name(enum timeline_state state);

struct state_timeline {
	const struct timeline *timeline;
	const struct cluster *cluster;
	/* At this time the next slot passes to another name. */
	int64_t next_slot_change;
	/* Intervals that end before this time are left out of the result. */
	int64_t since;
	/* These nodes are in the cluster file, or have an event for their removal. */
	node_set listed;
	/* These nodes have shown by some event so far that they are installed. */
	node_set installed;
	/* These nodes have the virtual IP, by their own events. */
	node_set holding;
	/* These sets have the nodes that are drained, and those that are down. */
	node_set drained, down;
	/* These proxies take users behind a load balancer. */
	node_set taking_users;
	/*
	 * These are the latest leader and the latest holder of the virtual IP, or
	 * NOBODY before the first. They keep their values while there is none, so that
	 * the next one can be reported as a move.
	 */
	int leader, holder;
	/* The node `leader` is still the leader. */
	bool has_leader;
	/* This many of the timeline's spans have been read into `measured_until`. */
	size_t spans_read;
	struct timeline_node {
		const struct name *name;
		/*
		 * `first` is the time of the first event that the node's watcher has
		 * recorded, and `last` that of the node's latest replayed event.
		 */
		int64_t first, last;
		/* The node's drain expires at this time. */
		int64_t drain_end;
		/*
		 * The node's spans show that it ran, and was not cut off, until then.
		 */
		int64_t measured_until;
		/* These nodes report this node as lost. */
		node_set reported_lost_by;
		/* These nodes report this node as lost, and are believed. */
		node_set believed_lost_by;
		/* The node has been in each state since this time; 0 if it is not. */
		int64_t open[STATE_COUNT];
		/* These arrays have the begin and the end of each finished interval. */
		json_t *spans[STATE_COUNT];
	} nodes[SLOTS];
};

/* Prepares the replay. Call state_timeline_end() afterwards, to release the memory. */
void state_timeline_begin(struct state_timeline *states,
    const struct timeline *timeline, const struct cluster *cluster, int64_t since);

/*
 * Resets the state of each slot that has passed to another name by `time`. Call this
 * before each event.
 */
void state_timeline_assign_slots(struct state_timeline *states, int64_t time);

/*
 * Ends the earliest drain that expires by `time`, for which no event is recorded.
 * Returns when that drain has expired, or 0 if there is none.
 */
int64_t state_timeline_expire_drain(struct state_timeline *states, int64_t time);

/*
 * Updates the state by the next event. Returns false if the event is not believed, or
 * only repeats what is known.
 */
bool state_timeline_replay(struct state_timeline *states, const struct event *event);

/*
 * Returns {NODE: {led, held, drained, away}} for json_decref(). Each of the four is a
 * flat array with the begin and the end of each interval. An interval that still lasts
 * has no end.
 */
json_t *state_timeline_end(struct state_timeline *states);

#endif
