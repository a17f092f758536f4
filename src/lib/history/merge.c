#include "history/merge.h"

#include "history/inferred.h"

/*
 * Two nodes record the same change within this time. Their watchers ask once a second,
 * each at its own moment, and their clocks differ a little.
 */
#define SAME_MS 5000
/*
 * A node notices that its clock was set, or begins to measure after a boot, within this
 * time.
 */
#define NOTICED_MS 5000

static int
by_begin(const void *left, const void *right)
{
	const struct span *a = left, *b = right;

	return (a->begin > b->begin) - (a->begin < b->begin);
}

/* Returns the index of the first event that is not earlier than `time`. */
static size_t
find_time(const struct timeline *timeline, int64_t time)
{
	size_t low = 0, high = timeline->count;

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (timeline->at[middle].time < time)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Replaces the indexes of names by their slots, and drops the records that get none. */
static void
assign_slots(struct timeline *timeline)
{
	struct names *names = &timeline->names;
	struct spans kept = {
	    .at = timeline->spans.at, .capacity = timeline->spans.capacity};

	names_assign(names);
	FOR_EACH_IN (event, timeline) {
		bool has_node = event->node != NOBODY;

		event->observer = names_find_slot(names, event->observer, event->time);
		event->node = names_find_slot(names, event->node, event->time);
		event->former = names_find_slot(names, event->former, event->time);
		if (event->observer != NOBODY && has_node == (event->node != NOBODY))
			event->seen_by = NODE_BIT(event->observer);
	}
	timeline_sweep(timeline);
	FOR_EACH_IN (span, &timeline->spans) {
		span->observer = names_find_slot(names, span->observer, span->begin);
		if (span->observer != NOBODY)
			spans_add(&kept, span);
	}
	timeline->spans = kept;
}

/* Returns whether the sorted timeline has the same record at an earlier position. */
static bool
is_copy(const struct timeline *timeline, const struct event *event)
{
	for (const struct event *other = event;
	     other-- > timeline->at && other->time == event->time;)
		if (other->observer == event->observer && other->kind == event->kind &&
		    other->node == event->node)
			return true;
	return false;
}

/* Keeps one copy of each event that has come from several nodes or files. */
static void
drop_copies(struct timeline *timeline)
{
	FOR_EACH_IN (event, timeline)
		if (is_copy(timeline, event))
			event->seen_by = 0;
	timeline_sweep(timeline);
}

/*
 * Converts the times of events to the cluster's clock. An event is dated by its
 * observer's own clock, and that observer's spans say how far off the clock was.
 * Outages are left alone.
 */
static void
correct_clocks(struct timeline *timeline)
{
	AUTO_FREE int64_t *offsets = allocate((timeline->count + 1) * sizeof(*offsets));

	FOR_EACH_IN (span, &timeline->spans) {
		size_t end = span->offset ? find_time(timeline,
						span->end + span->offset + NOTICED_MS)
					  : 0;

		for (size_t i =
			 find_time(timeline, span->begin + span->offset - NOTICED_MS);
		     i < end; i++)
			if (timeline->at[i].observer == span->observer &&
			    timeline->at[i].kind != EVENT_OUTAGE)
				offsets[i] = span->offset;
	}
	for (size_t i = 0; i < timeline->count; i++)
		timeline->at[i].time -= offsets[i];
	timeline_sort(timeline);
}

/*
 * Notes in each start event since when its node was down. If all nodes were down, no
 * other node has recorded that.
 */
static void
date_boots(struct timeline *timeline)
{
	FOR_EACH_IN (span, &timeline->spans) {
		size_t end = span->result == SPAN_DOWN
				 ? find_time(timeline, span->end + SAME_MS)
				 : 0;

		for (size_t i = find_time(timeline, span->end - NOTICED_MS); i < end;
		     i++)
			if (timeline->at[i].observer == span->observer &&
			    timeline->at[i].kind == EVENT_STARTED)
				timeline->at[i].served_until = span->begin;
	}
}

/* Adds an event for each phase in which users were not served, if it has ended. */
static void
add_outages(struct timeline *timeline)
{
	FOR_EACH_IN (phase, &timeline->phases)
		if (phase->level == USERS_NOT_SERVED && phase->end < FOREVER)
			timeline_append(
			    timeline, &(struct event){.kind = EVENT_OUTAGE,
					  .time = phase->end,
					  .duration = phase->end - phase->begin,
					  .ran_until = phase->ran_until,
					  .causes = phase->causes,
					  .reason = phase->reason,
					  .node = NOBODY,
					  .observer = __builtin_ctzll(phase->seen_by),
					  .seen_by = phase->seen_by});
	timeline_sort(timeline);
}

/* Returns the first record of the same event by another node, or NULL. */
static struct event *
find_same(const struct timeline *timeline, struct event *event)
{
	struct event *found = NULL;

	if (event->kind >= EVENT_OUTAGE)
		return NULL;
	for (struct event *other = event;
	     other-- > timeline->at && other->time >= event->time - SAME_MS;)
		if (other->kind == event->kind && other->node == event->node &&
		    other->seen_by && !(other->seen_by & event->seen_by))
			found = other;
	return found;
}

/* Unites the records that several nodes have made of one change into the first. */
static void
unite_witnesses(struct timeline *timeline)
{
	const struct event *leader = NULL;

	FOR_EACH_IN (event, timeline) {
		struct event *same = find_same(timeline, event);
		bool is_leader = event->kind == EVENT_LEADER;

		if (same)
			same->seen_by |= event->seen_by;
		/*
		 * A node that starts or comes back records who the leader is. If that
		 * leader has not changed, the record is dropped.
		 */
		if (same || (is_leader && leader && leader->node == event->node))
			event->seen_by = 0;
		else if (is_leader)
			leader = event;
	}
	timeline_sweep(timeline);
}

void
merge_timeline(struct timeline *timeline)
{
	struct spans *spans = &timeline->spans;

	assign_slots(timeline);
	if (spans->count)
		qsort(spans->at, spans->count, sizeof(*spans->at), by_begin);
	timeline_sort(timeline);
	drop_copies(timeline);
	correct_clocks(timeline);
	inferred_add_spans(timeline);
	date_boots(timeline);
	timeline->phases = phases_find(spans);
	add_outages(timeline);
	unite_witnesses(timeline);
}
