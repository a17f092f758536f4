#include "history/inferred.h"

#include <sys/param.h>

#include "base/member.h"

/* A time in which, or a moment at which, a node knew users to be served. */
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
 * A node that was cut off, or went down first, does not know that the others went on
 * serving. A new node knows no length at all; without earlier service it has none.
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

static bool
is_of_old_watcher(const struct event *event)
{
	return event->is_inferred && event->kind < EVENT_DRAIN;
}

/*
 * The commands' log of version 0.7.0 may reach further back than the watcher's. And
 * the time between an installation and its first leader was no service.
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

/* An old watcher's event covers the time until the next record of a later version. */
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
