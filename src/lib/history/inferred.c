#include "history/inferred.h"

#include <sys/param.h>

#include "base/member.h"

/* The node `observer` knew that users were served from `since` to `until`. */
struct service {
	int64_t since, until;
	int observer;
};

static int
by_begin(const void *a, const void *b)
{
	int64_t left = ((const struct service *)a)->since,
		right = ((const struct service *)b)->since;

	return (left > right) - (left < right);
}

/*
 * Shortens each inferred outage to the time since another node last knew users to be
 * served, and drops it if too little is left. A node that was cut off, or went down
 * first, does not know that the others went on serving. A new node records an outage
 * without a length, which is dropped unless users were served before.
 */
static void
correct_outages(struct timeline *timeline)
{
	AUTO_FREE struct service *services =
	    allocate((timeline->count + 1) * sizeof(*services));
	int64_t served[SLOTS] = {0};
	size_t count = 0, next = 0;

	FOR_EACH_IN (event, timeline)
		if (event->served_until)
			services[count++] =
			    (struct service){event->served_since ? event->served_since
								 : event->served_until,
				event->served_until, event->observer};
	qsort(services, count, sizeof(*services), by_begin);
	FOR_EACH_IN (event, timeline) {
		int64_t last = 0;

		if (event->kind != EVENT_OUTAGE || !event->is_inferred)
			continue;
		for (; next < count &&
		       services[next].since < event->time - OUTAGE_SHORTEST_MS;
		     next++) {
			int64_t *until = &served[services[next].observer];

			*until = MAX(*until, services[next].until);
		}
		for (int i = 0; i < timeline->names.slots; i++)
			last = i == event->observer ? last : MAX(last, served[i]);
		if (last && (!event->duration || event->time - last < event->duration))
			event->duration = event->time - last;
		if (event->duration < OUTAGE_SHORTEST_MS)
			event->seen_by = 0;
	}
	timeline_sweep(timeline);
}

/* Unites outages that overlap, since each node has recorded its own. */
static void
unite_outages(struct timeline *timeline)
{
	struct event *later = NULL;

	for (size_t i = timeline->count; i-- > 0;) {
		struct event *event = &timeline->at[i];

		if (event->kind != EVENT_OUTAGE)
			continue;
		if (!later || event->time <= later->time - later->duration) {
			later = event;
			continue;
		}
		later->duration =
		    MAX(later->duration, later->time - event->time + event->duration);
		later->causes |= event->causes;
		later->seen_by |= event->seen_by;
		event->seen_by = 0;
	}
	timeline_sweep(timeline);
}

/* Returns whether a watcher that did not measure has recorded the event. */
static bool
is_of_old_watcher(const struct event *event)
{
	return event->is_inferred && event->kind < EVENT_DRAIN;
}

/*
 * Returns from when on the old records count, or 0 if there are none. Only the
 * watcher's events are used, because the commands' log of version 0.7.0 may reach
 * further back. The time from an installation until there was a leader and a holder of
 * the virtual IP is left out, since users were not served yet.
 */
static int64_t
find_known_since(const struct timeline *timeline)
{
	const struct event *first = NULL;
	int64_t first_leader = 0, first_holder = 0;

	FOR_EACH_IN (event, timeline) {
		if (!is_of_old_watcher(event))
			continue;
		first = first ? first : event;
		if (event->kind == EVENT_OUTAGE)
			return MIN(first->time, event->time - event->duration);
		if (!first_leader && event->kind == EVENT_LEADER &&
		    event->node != NOBODY)
			first_leader = event->time;
		if (!first_holder && event->kind == EVENT_ADDRESS_TAKEN)
			first_holder = event->time;
		if (first_leader && first_holder && first->kind == EVENT_STARTED &&
		    !first->served_until)
			return MAX(first_leader, first_holder);
	}
	return first ? first->time : 0;
}

/*
 * Adds SPAN_INFERRED_SERVICE for the time in which an old version was running: from an
 * event of an old watcher until the next record of a later version.
 */
static void
add_covered_time(struct timeline *timeline)
{
	struct spans *spans = &timeline->spans;
	const size_t measured = spans->count;
	int64_t known_since = find_known_since(timeline);
	size_t next = 0;

	FOR_EACH_IN (event, timeline) {
		bool has_last = spans->count > measured;

		if (has_last) {
			struct span *last = &spans->at[spans->count - 1];

			if (!event->is_inferred)
				last->end = MIN(last->end, event->time);
			if (event->time < last->end)
				continue;
		}
		if (!is_of_old_watcher(event) || event->time < known_since)
			continue;
		while (next < measured && spans->at[next].begin <= event->time)
			next++;
		spans_add(spans,
		    &(struct span){.result = SPAN_INFERRED_SERVICE,
			.begin = has_last ? event->time : known_since,
			.end = next < measured ? spans->at[next].begin : FOREVER});
	}
}

void
inferred_add_spans(struct timeline *timeline)
{
	int64_t measured_since =
	    timeline->spans.count ? timeline->spans.at[0].begin : FOREVER;

	correct_outages(timeline);
	unite_outages(timeline);
	add_covered_time(timeline);
	FOR_EACH_IN (event, timeline) {
		struct span span = {.begin = event->time - event->duration,
		    .end = event->time,
		    .result = SPAN_RECORDED_OUTAGE,
		    .causes = event->causes};

		if (event->kind != EVENT_OUTAGE)
			continue;
		if (event->time > measured_since || !event->is_inferred) {
			json_auto_t *record = json_loads(event->source, 0, NULL);

			span_set_reason(span.reason, member_text(record, "reason"));
			for (span.observer = 0; span.observer < timeline->names.slots;
			     span.observer++)
				if (event->seen_by & NODE_BIT(span.observer))
					spans_add(&timeline->spans, &span);
			event->seen_by = 0;
		}
	}
	timeline_sweep(timeline);
}
