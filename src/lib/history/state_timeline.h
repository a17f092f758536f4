/*
 * Works out from the cluster's recorded events when each node was in which state. An
 * "event" is one change that a node has seen, for example that another node is "lost",
 * which means that it has stopped answering. The module replays the events of all nodes
 * in the order of time (merge.h), and follows four states:
 *
 *  - A node is the "leader" while ClusterControl has elected its daemon cmon to serve
 *    the data. This is unrelated to VRRP.
 *  - It is "active" while it has the virtual IP. Where an external load balancer
 *    replaces that address, it is active while its HAProxy accepts users from there.
 *  - It is "drained" while an administrator has taken it out of service for
 *    maintenance.
 *  - It is "down" from a loss that is believed until its return.
 *
 * The cluster's status page draws these intervals, and analysis.h uses the state to
 * tell what each event has changed.
 *
 * Believing every event is not enough. A node that is cut off records that all others
 * are lost and that there is no leader, although users notice nothing. So the loss of a
 * node is not believed in these cases:
 *
 *  - All nodes that report it are down themselves, or a larger number of nodes reports
 *    them as lost within 5 s.
 *  - A third node is running, and has not reported the loss.
 *  - The lost node is listed in the cluster's configuration, but has not been installed
 *    yet.
 *
 * Likewise, "there is no leader" is believed only from a node that is not down. Nor is
 * it believed from a node that has reported the leader as lost, while the leader counts
 * as up.
 *
 * For example, cc1 is the leader and active, and cc3 is cut off at 10:00:00. cc3
 * records that cc1 and cc2 are lost, and at 10:00:01 both of those record that cc3 is
 * lost. Two nodes outvote one, so only cc3 is down. At 10:00:03 cc3 records that there
 * is no leader and that it has taken the virtual IP. Both events are ignored, and cc1
 * remains the leader and active throughout.
 *
 * The module does no I/O. A node is identified by a small number, its "slot", and a
 * node_set has one bit for each slot. A slot whose node is long gone may pass to
 * another name (names.h). Times are milliseconds since the Epoch.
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
 * Returns the state's name in JSON: "led", "held", "drained" or "away". These names
 * must not change, because another process reads them from a file (summary.h), and the
 * style sheet of the status page uses them.
 */
const char *timeline_state_name(enum timeline_state state);

/* The state of the cluster after the events that have been replayed so far. */
struct state_timeline {
	/* These are the merged records, and the cluster's present configuration. */
	const struct timeline *timeline;
	const struct cluster *cluster;
	/* At this time the next slot passes to another name. */
	int64_t next_slot_change;
	/* Intervals that end before this time are left out of the result. */
	int64_t since;
	/*
	 * These nodes are in the configuration, or have an event for their removal.
	 * Older releases recorded no removal, so any other node that is down counts as
	 * removed when a configuration is next applied.
	 */
	node_set listed;
	/* These nodes have shown by some event so far that they are installed. */
	node_set installed;
	/* These nodes have the virtual IP, by their own events. */
	node_set holding;
	/* These sets have the nodes that are drained, and those that are down. */
	node_set drained, down;
	/* These nodes accept users from the external load balancer, if there is one. */
	node_set taking_users;
	/*
	 * These are the latest leader and the latest holder of the virtual IP, or
	 * NOBODY before the first. They keep their values while there is none, so that
	 * the next one can be reported as a move.
	 */
	int leader, holder;
	/* The node `leader` is still the leader. */
	bool has_leader;
	/*
	 * A "span" records the result of a node's test requests for a stretch of time
	 * (span.h), and so shows that the node ran. This many of the timeline's spans
	 * have been read into `measured_until`.
	 */
	size_t spans_read;
	/* This array has the state of each node, by its slot. */
	struct timeline_node {
		/* This is the name for which the slot stands at present. */
		const struct name *name;
		/*
		 * `first` is the time of the first event that the node's daemons have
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
		/*
		 * For each state, this is since when the node has been in it, or 0 if
		 * the node is not in that state.
		 */
		int64_t open[STATE_COUNT];
		/*
		 * For each state, this JSON array has the begin and the end of each
		 * finished interval. These are not the spans of span.h.
		 */
		json_t *spans[STATE_COUNT];
	} nodes[SLOTS];
};

/*
 * Prepares the replay. Intervals that end before `since` will be left out. Call
 * state_timeline_end() afterwards, to release the memory.
 */
void state_timeline_begin(struct state_timeline *states,
    const struct timeline *timeline, const struct cluster *cluster, int64_t since);

/*
 * Resets the state of each slot that has passed to another name by `time`. Call this
 * before each event.
 */
void state_timeline_assign_slots(struct state_timeline *states, int64_t time);

/*
 * A drain has a time limit, and no event records its expiry. This ends the earliest
 * drain that expires by `time`. Returns when that drain has expired, or 0 if there is
 * none.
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
