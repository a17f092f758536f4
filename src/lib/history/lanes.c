#include "history/lanes.h"

#include <sys/param.h>

/* Both sides of a network split notice each other's loss within this time. */
#define SPLIT_MS 5000

const char *
lane_name(enum lane lane)
{
	static const char *const names[LANES] = {"led", "held", "drained", "away"};

	return names[lane];
}

static bool
is_during(const struct name *name, const struct event *event)
{
	return name->since <= event->time && event->time < name->until;
}

/* A proxy may have taken users since before the oldest record that is kept. */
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

/* The state of the former name passes to the new one. A removed node has none. */
static void
pass_on(struct lanes *lanes, int former, node_set heir)
{
	node_set *sets[] = {
	    &lanes->holding, &lanes->taking, &lanes->drained, &lanes->away};

	FOR_EACH_OF (set, sets)
		if (**set & NODE_BIT(former))
			**set = (**set & ~NODE_BIT(former)) | heir;
}

static void
forget(struct lanes *lanes, int slot)
{
	pass_on(lanes, slot, 0);
	lanes->listed &= ~NODE_BIT(slot);
	lanes->met &= ~NODE_BIT(slot);
	FOR_EACH_OF (node, lanes->nodes) {
		node->unseen_by &= ~NODE_BIT(slot);
		node->missed_by &= ~NODE_BIT(slot);
	}
	FOR_EACH_OF (spans, lanes->nodes[slot].spans)
		json_decref(*spans);
	lanes->has_leader &= lanes->leader != slot;
	lanes->leader = lanes->leader == slot ? NOBODY : lanes->leader;
	lanes->holder = lanes->holder == slot ? NOBODY : lanes->holder;
}

static void
admit(struct lanes *lanes, const struct name *name)
{
	const struct node *in_file = cluster_node(lanes->cluster, name->text);
	struct lane_node *node = &lanes->nodes[name->slot];

	forget(lanes, name->slot);
	*node = (struct lane_node){.name = name};
	FOR_EACH_OF (spans, node->spans)
		*spans = json_array();
	if (!lanes->cluster->node_count || in_file)
		lanes->listed |= NODE_BIT(name->slot);
	if (cluster_balances(lanes->cluster, in_file) &&
	    !begins_out(lanes->timeline, name))
		lanes->taking |= NODE_BIT(name->slot);
	FOR_EACH_IN (event, lanes->timeline) {
		if (!is_during(name, event))
			continue;
		if (event->kind == EVENT_REMOVED && event->node == name->slot)
			lanes->listed |= NODE_BIT(name->slot);
		if (!node->first && event->kind < EVENT_DRAIN &&
		    event->observer == name->slot)
			node->first = event->time;
	}
}

void
lanes_admit(struct lanes *lanes, int64_t time)
{
	if (time < lanes->next_admission)
		return;
	lanes->next_admission = INT64_MAX;
	FOR_EACH_IN (name, &lanes->timeline->names)
		if (name->since > time)
			lanes->next_admission = MIN(lanes->next_admission, name->since);
		else if (time < name->until && lanes->nodes[name->slot].name != name)
			admit(lanes, name);
}

void
lanes_begin(struct lanes *lanes, const struct timeline *timeline,
    const struct cluster *cluster, int64_t since)
{
	*lanes = (struct lanes){.timeline = timeline,
	    .cluster = cluster,
	    .since = since,
	    .next_admission = INT64_MIN,
	    .leader = NOBODY,
	    .holder = NOBODY};
	lanes_admit(lanes, INT64_MIN);
}

static void
set_span(const struct lanes *lanes, struct lane_node *node, enum lane lane, bool is_on,
    int64_t time)
{
	int64_t *open = &node->open[lane];

	if (is_on && !*open)
		*open = time;
	if (is_on || !*open)
		return;
	if (time > MAX(*open, lanes->since)) {
		json_array_append_new(node->spans[lane], json_integer(*open));
		json_array_append_new(node->spans[lane], json_integer(time));
	}
	*open = 0;
}

/* Opens and closes the spans of a node by the present state. */
static void
draw_node(struct lanes *lanes, int at, int64_t time)
{
	bool is_away = lanes->away & NODE_BIT(at);
	const bool states[LANES] = {
	    [LANE_LED] = !is_away && lanes->has_leader && lanes->leader == at,
	    [LANE_HELD] = !is_away && (lanes->holding | lanes->taking) & NODE_BIT(at),
	    [LANE_DRAINED] = lanes->drained & NODE_BIT(at),
	    [LANE_AWAY] = is_away};

	for (enum lane lane = 0; lane < LANES; lane++)
		set_span(lanes, &lanes->nodes[at], lane, states[lane], time);
}

int64_t
lanes_expire(struct lanes *lanes, int64_t time)
{
	int next = NOBODY;

	for (int i = 0; lanes->drained && i < lanes->timeline->names.slots; i++)
		if (lanes->drained & NODE_BIT(i) && lanes->nodes[i].drain_end <= time) {
			next = i;
			time = lanes->nodes[i].drain_end;
		}
	if (next == NOBODY)
		return 0;
	lanes->drained &= ~NODE_BIT(next);
	draw_node(lanes, next, time);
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

/* Returns the nodes that were measuring at `time`, which never decreases. */
static node_set
find_running(struct lanes *lanes, int64_t time)
{
	const struct spans *spans = &lanes->timeline->spans;
	node_set running = 0;

	while (lanes->spans_read < spans->count &&
	       spans->at[lanes->spans_read].begin <= time) {
		const struct span *span = &spans->at[lanes->spans_read++];
		struct lane_node *node = &lanes->nodes[span->observer];

		if (span->result < SPAN_ISOLATED)
			node->measured_until = MAX(node->measured_until, span->end);
	}
	for (int i = 0; i < lanes->timeline->names.slots; i++)
		if (lanes->nodes[i].measured_until > time)
			running |= NODE_BIT(i);
	return running;
}

/* Returns whether a third node has had the time to report this loss, and has not. */
static bool
is_still_seen(struct lanes *lanes, const struct event *loss)
{
	return find_running(lanes, loss->time + SPLIT_MS) &
	       ~(lanes->away | lanes->nodes[loss->node].unseen_by |
		   NODE_BIT(loss->node));
}

static bool
follow_loss(struct lanes *lanes, const struct event *event)
{
	struct lane_node *node = &lanes->nodes[event->node];
	node_set bit = NODE_BIT(event->node);
	bool is_new = !(lanes->away & bit);

	node->unseen_by |= event->seen_by;
	if (!(event->seen_by & ~lanes->away) || is_outvoted(lanes->timeline, event) ||
	    is_still_seen(lanes, event) ||
	    (!(lanes->met & bit) && node->first > event->time))
		return false;
	node->missed_by |= event->seen_by;
	lanes->away |= bit;
	lanes->taking &= ~bit;
	return is_new;
}

static void
follow_return(struct lanes *lanes, int at)
{
	lanes->away &= ~NODE_BIT(at);
	lanes->nodes[at].missed_by = 0;
}

static void
follow_start(struct lanes *lanes, const struct event *event)
{
	int at = event->node;
	int64_t gone = MAX(event->served_until, lanes->nodes[at].last);

	/* If all nodes were down, none was left to report this node's loss. */
	if (event->served_until && gone < event->time) {
		lanes->away |= NODE_BIT(at);
		draw_node(lanes, at, gone);
	}
	follow_return(lanes, at);
	lanes->holding &= ~NODE_BIT(at);
	/*
	 * The restarted node will not report the return of the nodes that it had lost.
	 */
	for (int i = 0; i < lanes->timeline->names.slots; i++) {
		lanes->nodes[i].unseen_by &= ~NODE_BIT(at);
		if (lanes->nodes[i].missed_by == NODE_BIT(at))
			follow_return(lanes, i);
		else
			lanes->nodes[i].missed_by &= ~NODE_BIT(at);
	}
}

static bool
follow_leader(struct lanes *lanes, const struct event *event)
{
	bool has_leader = event->node != NOBODY;
	node_set cut_off = lanes->away;

	if (lanes->leader != NOBODY && !(lanes->away & NODE_BIT(lanes->leader)))
		cut_off |= lanes->nodes[lanes->leader].unseen_by;
	if ((!has_leader && !(event->seen_by & ~cut_off)) ||
	    (has_leader == lanes->has_leader &&
		(!has_leader || event->node == lanes->leader)))
		return false;
	lanes->has_leader = has_leader;
	if (has_leader)
		lanes->leader = event->node;
	return true;
}

/*
 * An address that a node takes while it counts as down is ignored until the node is
 * back, and counts then if the node still has it.
 */
static bool
follow_address(struct lanes *lanes, const struct event *event)
{
	node_set bit = NODE_BIT(event->node), present;

	if (event->kind == EVENT_ADDRESS_TAKEN) {
		lanes->holding |= bit;
		if (lanes->away & bit)
			return false;
		lanes->holder = event->node;
		return true;
	}
	lanes->holding &= ~bit;
	present = lanes->holding & ~lanes->away;
	if (event->node != lanes->holder)
		return false;
	if (present)
		lanes->holder = __builtin_ctzll(present);
	return true;
}

static bool
follow_rename(struct lanes *lanes, const struct event *event)
{
	if (event->former == NOBODY)
		return false;
	if (lanes->drained & NODE_BIT(event->former))
		lanes->nodes[event->node].drain_end =
		    lanes->nodes[event->former].drain_end;
	pass_on(lanes, event->former, NODE_BIT(event->node));
	if (lanes->leader == event->former)
		lanes->leader = event->node;
	if (lanes->holder == event->former)
		lanes->holder = event->node;
	return true;
}

static bool
change_state(struct lanes *lanes, const struct event *event)
{
	if (event->kind == EVENT_LEADER)
		return follow_leader(lanes, event);
	if (event->node == NOBODY)
		return false;
	switch (event->kind) {
	case EVENT_NODE_LOST:
		return follow_loss(lanes, event);
	case EVENT_ADDRESS_TAKEN:
	case EVENT_ADDRESS_RELEASED:
		return follow_address(lanes, event);
	case EVENT_PROXY_IN:
		lanes->taking |= NODE_BIT(event->node);
		break;
	case EVENT_PROXY_OUT:
		lanes->taking &= ~NODE_BIT(event->node);
		break;
	case EVENT_RENAMED:
		return follow_rename(lanes, event);
	case EVENT_REMOVED:
		pass_on(lanes, event->node, 0);
		break;
	case EVENT_STARTED:
		follow_start(lanes, event);
		break;
	case EVENT_NODE_BACK:
		lanes->nodes[event->node].unseen_by &= ~event->seen_by;
		follow_return(lanes, event->node);
		break;
	case EVENT_DRAIN:
		lanes->drained |= NODE_BIT(event->node);
		lanes->nodes[event->node].drain_end =
		    event->duration ? event->time + event->duration : INT64_MAX;
		break;
	case EVENT_UNDRAIN:
		lanes->drained &= ~NODE_BIT(event->node);
		break;
	case EVENT_APPLY:
		/* Earlier versions did not record that a node has left the cluster
		 * file. */
		lanes->drained &= lanes->listed | ~lanes->away;
		lanes->holding &= lanes->listed | ~lanes->away;
		lanes->away &= lanes->listed;
		break;
	default:
		break;
	}
	return true;
}

bool
lanes_follow(struct lanes *lanes, const struct event *event)
{
	bool is_news = change_state(lanes, event);

	/* A first apply is dated before the check that it starts. */
	if (event->kind < EVENT_DRAIN)
		lanes->met |= NODE_BIT(event->observer);
	if (event->node != NOBODY && event->kind != EVENT_NODE_LOST &&
	    event->kind < EVENT_DRAIN)
		lanes->met |= NODE_BIT(event->node);
	lanes->nodes[event->observer].last = event->time;
	for (int i = 0; i < lanes->timeline->names.slots; i++)
		draw_node(lanes, i, event->time);
	return is_news;
}

json_t *
lanes_end(struct lanes *lanes)
{
	json_t *all = json_object();

	for (int i = 0; i < lanes->timeline->names.slots; i++) {
		struct lane_node *node = &lanes->nodes[i];
		json_t *own = json_object();

		for (enum lane lane = 0; lane < LANES; lane++) {
			if (node->open[lane])
				json_array_append_new(
				    node->spans[lane], json_integer(node->open[lane]));
			json_object_set_new(own, lane_name(lane), node->spans[lane]);
		}
		json_object_set_new(all, node->name->text, own);
	}
	return all;
}
