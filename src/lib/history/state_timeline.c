#include "history/state_timeline.h"

#include <sys/param.h>

/* Both sides of a network split notice each other's loss within this time. */
#define SPLIT_MS 5000

const char *
timeline_state_name(enum timeline_state state)
{
	static const char *const names[STATE_COUNT] = {
	    "led", "held", "drained", "away"};

	return names[state];
}

/* Returns whether the name had its slot at the time of the event. */
static bool
is_during(const struct name *name, const struct event *event)
{
	return name->since <= event->time && event->time < name->until;
}

/*
 * Returns whether a proxy behind a load balancer took no users when its records begin.
 * That holds if the records begin with its start, or with a virtual IP. Otherwise it
 * has taken users since before the oldest record that is kept.
 */
static bool
begins_out(const struct timeline *timeline, const struct name *name)
{
	FOR_EACH_IN (event, timeline) {
		bool is_own = event->node == name->slot && is_during(name, event);

		if (event->kind == EVENT_ADDRESS_TAKEN ||
		    event->kind == EVENT_ADDRESS_RELEASED)
			return true;
		if (is_own && event->kind == EVENT_STARTED)
			return true;
		if (is_own &&
		    (event->kind == EVENT_PROXY_OUT || event->kind == EVENT_NODE_LOST))
			break;
	}
	return false;
}

/*
 * Moves a node's states from the slot `former` to the slot in `heir`, as for a rename.
 * With an empty `heir` it only clears them, as for a removal.
 */
static void
pass_on(struct state_timeline *states, int former, node_set heir)
{
	node_set *sets[] = {
	    &states->holding, &states->taking_users, &states->drained, &states->down};

	FOR_EACH_OF (set, sets)
		if (**set & NODE_BIT(former))
			**set = (**set & ~NODE_BIT(former)) | heir;
}

/* Clears all that is known of a slot, before another name gets it. */
static void
forget(struct state_timeline *states, int slot)
{
	pass_on(states, slot, 0);
	states->listed &= ~NODE_BIT(slot);
	states->installed &= ~NODE_BIT(slot);
	FOR_EACH_OF (node, states->nodes) {
		node->reported_lost_by &= ~NODE_BIT(slot);
		node->believed_lost_by &= ~NODE_BIT(slot);
	}
	FOR_EACH_OF (spans, states->nodes[slot].spans)
		json_decref(*spans);
	states->has_leader &= states->leader != slot;
	states->leader = states->leader == slot ? NOBODY : states->leader;
	states->holder = states->holder == slot ? NOBODY : states->holder;
}

/* Sets up the state of a name that has just got its slot. */
static void
assign_slot(struct state_timeline *states, const struct name *name)
{
	const struct node *in_file = cluster_node(states->cluster, name->text);
	struct timeline_node *node = &states->nodes[name->slot];

	forget(states, name->slot);
	*node = (struct timeline_node){.name = name};
	FOR_EACH_OF (spans, node->spans)
		*spans = json_array();
	if (!states->cluster->node_count || in_file)
		states->listed |= NODE_BIT(name->slot);
	if (cluster_balances(states->cluster, in_file) &&
	    !begins_out(states->timeline, name))
		states->taking_users |= NODE_BIT(name->slot);
	FOR_EACH_IN (event, states->timeline) {
		if (!is_during(name, event))
			continue;
		if (event->kind == EVENT_REMOVED && event->node == name->slot)
			states->listed |= NODE_BIT(name->slot);
		if (!node->first && event->kind < EVENT_DRAIN &&
		    event->observer == name->slot)
			node->first = event->time;
	}
}

void
state_timeline_assign_slots(struct state_timeline *states, int64_t time)
{
	if (time < states->next_slot_change)
		return;
	states->next_slot_change = INT64_MAX;
	FOR_EACH_IN (name, &states->timeline->names)
		if (name->since > time)
			states->next_slot_change =
			    MIN(states->next_slot_change, name->since);
		else if (time < name->until && states->nodes[name->slot].name != name)
			assign_slot(states, name);
}

void
state_timeline_begin(struct state_timeline *states, const struct timeline *timeline,
    const struct cluster *cluster, int64_t since)
{
	*states = (struct state_timeline){.timeline = timeline,
	    .cluster = cluster,
	    .since = since,
	    .next_slot_change = INT64_MIN,
	    .leader = NOBODY,
	    .holder = NOBODY};
	state_timeline_assign_slots(states, INT64_MIN);
}

/* Opens or closes the node's interval of one state, as `is_on` requires. */
static void
set_state(const struct state_timeline *states, struct timeline_node *node,
    enum timeline_state state, bool is_on, int64_t time)
{
	int64_t *open = &node->open[state];

	if (is_on && !*open)
		*open = time;
	if (is_on || !*open)
		return;
	if (time > MAX(*open, states->since)) {
		json_array_append_new(node->spans[state], json_integer(*open));
		json_array_append_new(node->spans[state], json_integer(time));
	}
	*open = 0;
}

/* Opens and closes the intervals of the node `at` to match the current state. */
static void
update_intervals(struct state_timeline *states, int at, int64_t time)
{
	bool is_down = states->down & NODE_BIT(at);
	const bool is_in[STATE_COUNT] = {
	    [STATE_LEADER] = !is_down && states->has_leader && states->leader == at,
	    [STATE_ACTIVE] =
		!is_down && (states->holding | states->taking_users) & NODE_BIT(at),
	    [STATE_DRAINED] = states->drained & NODE_BIT(at),
	    [STATE_DOWN] = is_down};

	for (enum timeline_state state = 0; state < STATE_COUNT; state++)
		set_state(states, &states->nodes[at], state, is_in[state], time);
}

int64_t
state_timeline_expire_drain(struct state_timeline *states, int64_t time)
{
	int next = NOBODY;

	for (int i = 0; states->drained && i < states->timeline->names.slots; i++)
		if (states->drained & NODE_BIT(i) &&
		    states->nodes[i].drain_end <= time) {
			next = i;
			time = states->nodes[i].drain_end;
		}
	if (next == NOBODY)
		return 0;
	states->drained &= ~NODE_BIT(next);
	update_intervals(states, next, time);
	return time;
}

/*
 * Returns whether the nodes that saw this loss are about to be reported lost
 * themselves, by a larger number of nodes.
 */
static bool
is_outvoted(const struct timeline *timeline, const struct event *loss)
{
	const struct event *end = timeline->at + timeline->count;
	node_set witnesses = loss->seen_by;

	for (const struct event *other = loss + 1;
	     other < end && other->time <= loss->time + SPLIT_MS; other++)
		if (other->kind == EVENT_NODE_LOST && other->node != NOBODY &&
		    __builtin_popcountll(other->seen_by) >
			__builtin_popcountll(loss->seen_by))
			witnesses &= ~NODE_BIT(other->node);
	return !witnesses;
}

/*
 * Returns the nodes that were measuring at `time`, and were not cut off. `time` must
 * not decrease from one call to the next.
 */
static node_set
find_running(struct state_timeline *states, int64_t time)
{
	const struct spans *spans = &states->timeline->spans;
	node_set running = 0;

	while (states->spans_read < spans->count &&
	       spans->at[states->spans_read].begin <= time) {
		const struct span *span = &spans->at[states->spans_read++];
		struct timeline_node *node = &states->nodes[span->observer];

		if (span->result < SPAN_ISOLATED)
			node->measured_until = MAX(node->measured_until, span->end);
	}
	for (int i = 0; i < states->timeline->names.slots; i++)
		if (states->nodes[i].measured_until > time)
			running |= NODE_BIT(i);
	return running;
}

/*
 * Returns whether a third node was running long enough to report this loss too, and has
 * not done so.
 */
static bool
is_still_seen(struct state_timeline *states, const struct event *loss)
{
	return find_running(states, loss->time + SPLIT_MS) &
	       ~(states->down | states->nodes[loss->node].reported_lost_by |
		   NODE_BIT(loss->node));
}

/* Marks a node as down if its loss is believed. Returns whether that is new. */
static bool
follow_loss(struct state_timeline *states, const struct event *event)
{
	struct timeline_node *node = &states->nodes[event->node];
	node_set bit = NODE_BIT(event->node);
	bool is_new = !(states->down & bit);

	node->reported_lost_by |= event->seen_by;
	if (!(event->seen_by & ~states->down) || is_outvoted(states->timeline, event) ||
	    is_still_seen(states, event) ||
	    (!(states->installed & bit) && node->first > event->time))
		return false;
	node->believed_lost_by |= event->seen_by;
	states->down |= bit;
	states->taking_users &= ~bit;
	return is_new;
}

static void
follow_return(struct state_timeline *states, int at)
{
	states->down &= ~NODE_BIT(at);
	states->nodes[at].believed_lost_by = 0;
}

/* Handles the start of a node's watcher, which shows that the node is up. */
static void
follow_start(struct state_timeline *states, const struct event *event)
{
	int at = event->node;
	int64_t gone = MAX(event->served_until, states->nodes[at].last);

	/* If all nodes were down, none was left to report this node's loss. */
	if (event->served_until && gone < event->time) {
		states->down |= NODE_BIT(at);
		update_intervals(states, at, gone);
	}
	follow_return(states, at);
	states->holding &= ~NODE_BIT(at);
	/*
	 * The restarted node has forgotten which nodes it had lost, and will never
	 * report their return. So its earlier reports are withdrawn.
	 */
	for (int i = 0; i < states->timeline->names.slots; i++) {
		states->nodes[i].reported_lost_by &= ~NODE_BIT(at);
		if (states->nodes[i].believed_lost_by == NODE_BIT(at))
			follow_return(states, i);
		else
			states->nodes[i].believed_lost_by &= ~NODE_BIT(at);
	}
}

/*
 * Records a new leader, or the lack of one. Returns false if nothing changes, or if
 * only nodes that are cut off from the leader report that there is none.
 */
static bool
follow_leader(struct state_timeline *states, const struct event *event)
{
	bool has_leader = event->node != NOBODY;
	node_set cut_off = states->down;

	if (states->leader != NOBODY && !(states->down & NODE_BIT(states->leader)))
		cut_off |= states->nodes[states->leader].reported_lost_by;
	if ((!has_leader && !(event->seen_by & ~cut_off)) ||
	    (has_leader == states->has_leader &&
		(!has_leader || event->node == states->leader)))
		return false;
	states->has_leader = has_leader;
	if (has_leader)
		states->leader = event->node;
	return true;
}

/*
 * Records that a node has taken or released the virtual IP, and returns whether that
 * concerns the holder. A node that takes the address while it counts as down may be cut
 * off. It counts as active only once it is back, if it still has the address.
 */
static bool
follow_address(struct state_timeline *states, const struct event *event)
{
	node_set bit = NODE_BIT(event->node), present;

	if (event->kind == EVENT_ADDRESS_TAKEN) {
		states->holding |= bit;
		if (states->down & bit)
			return false;
		states->holder = event->node;
		return true;
	}
	states->holding &= ~bit;
	present = states->holding & ~states->down;
	if (event->node != states->holder)
		return false;
	if (present)
		states->holder = __builtin_ctzll(present);
	return true;
}

/* Passes the states of a node's former name on to its new name. */
static bool
follow_rename(struct state_timeline *states, const struct event *event)
{
	if (event->former == NOBODY)
		return false;
	if (states->drained & NODE_BIT(event->former))
		states->nodes[event->node].drain_end =
		    states->nodes[event->former].drain_end;
	pass_on(states, event->former, NODE_BIT(event->node));
	if (states->leader == event->former)
		states->leader = event->node;
	if (states->holder == event->former)
		states->holder = event->node;
	return true;
}

/* Applies the event, and returns the result of state_timeline_replay(). */
static bool
change_state(struct state_timeline *states, const struct event *event)
{
	if (event->kind == EVENT_LEADER)
		return follow_leader(states, event);
	if (event->node == NOBODY)
		return false;
	switch (event->kind) {
	case EVENT_NODE_LOST:
		return follow_loss(states, event);
	case EVENT_ADDRESS_TAKEN:
	case EVENT_ADDRESS_RELEASED:
		return follow_address(states, event);
	case EVENT_PROXY_IN:
		states->taking_users |= NODE_BIT(event->node);
		break;
	case EVENT_PROXY_OUT:
		states->taking_users &= ~NODE_BIT(event->node);
		break;
	case EVENT_RENAMED:
		return follow_rename(states, event);
	case EVENT_REMOVED:
		pass_on(states, event->node, 0);
		break;
	case EVENT_STARTED:
		follow_start(states, event);
		break;
	case EVENT_NODE_BACK:
		states->nodes[event->node].reported_lost_by &= ~event->seen_by;
		follow_return(states, event->node);
		break;
	case EVENT_DRAIN:
		states->drained |= NODE_BIT(event->node);
		states->nodes[event->node].drain_end =
		    event->duration ? event->time + event->duration : INT64_MAX;
		break;
	case EVENT_UNDRAIN:
		states->drained &= ~NODE_BIT(event->node);
		break;
	case EVENT_APPLY:
		/*
		 * Earlier versions did not record the removal of a node. So at an
		 * apply, a node that is down and no longer listed counts as removed.
		 */
		states->drained &= states->listed | ~states->down;
		states->holding &= states->listed | ~states->down;
		states->down &= states->listed;
		break;
	default:
		break;
	}
	return true;
}

bool
state_timeline_replay(struct state_timeline *states, const struct event *event)
{
	bool is_news = change_state(states, event);

	/*
	 * The events of commands do not show that a node is installed, because the
	 * first apply is dated before it has started the node's health check.
	 */
	if (event->kind < EVENT_DRAIN)
		states->installed |= NODE_BIT(event->observer);
	if (event->node != NOBODY && event->kind != EVENT_NODE_LOST &&
	    event->kind < EVENT_DRAIN)
		states->installed |= NODE_BIT(event->node);
	states->nodes[event->observer].last = event->time;
	for (int i = 0; i < states->timeline->names.slots; i++)
		update_intervals(states, i, event->time);
	return is_news;
}

json_t *
state_timeline_end(struct state_timeline *states)
{
	json_t *all = json_object();

	for (int i = 0; i < states->timeline->names.slots; i++) {
		struct timeline_node *node = &states->nodes[i];
		json_t *own = json_object();

		for (enum timeline_state state = 0; state < STATE_COUNT; state++) {
			if (node->open[state])
				json_array_append_new(node->spans[state],
				    json_integer(node->open[state]));
			json_object_set_new(
			    own, timeline_state_name(state), node->spans[state]);
		}
		json_object_set_new(all, node->name->text, own);
	}
	return all;
}
