#include "history/timeline.h"

#include <sys/param.h>

#include "base/member.h"

/* Watchers ask once a second, each at its own moment, and their clocks differ a little.
 */
#define SAME_MS 5000
/* What remains of an outage that another node has served through. */
#define NO_OUTAGE_MS 1500
/* Far beyond any real time, and so small that no sum of two overflows. */
#define LAST_MS (INT64_C(1) << 48)

void
timeline_free(struct timeline *timeline)
{
	FOR_EACH_IN (event, timeline)
		free(event->source);
	free(timeline->at);
	for (int i = 0; i < timeline->name_count; i++)
		free(timeline->names[i]);
}

/* 0 if the member is no time or length. */
static int64_t
milliseconds(const json_t *event, const char *name)
{
	json_int_t value = member_integer(event, name);

	return value > 0 && value < LAST_MS ? value : 0;
}

/* NOBODY for NULL, and if there is no room for another name. */
static int
find_name(struct timeline *timeline, const char *name)
{
	for (int i = 0; name && i < timeline->name_count; i++)
		if (streq(timeline->names[i], name))
			return i;
	if (!name || timeline->name_count == TIMELINE_NAMES_MAX)
		return NOBODY;
	timeline->names[timeline->name_count] = copy_string(name);
	return timeline->name_count++;
}

static void
make_room(struct timeline *timeline)
{
	struct event *larger;

	if (timeline->count < timeline->capacity)
		return;
	timeline->capacity += timeline->capacity / 2 + 64;
	larger = allocate(timeline->capacity * sizeof(*larger));
	if (timeline->count)
		memcpy(larger, timeline->at, timeline->count * sizeof(*larger));
	free(timeline->at);
	timeline->at = larger;
}

void
timeline_add(json_t *event, void *context)
{
	struct timeline *timeline = context;
	const char *node = member_text(event, "node");
	struct event made = {.time = milliseconds(event, "time_ms"),
	    .duration = milliseconds(event, "duration_ms"),
	    .served_since = milliseconds(event, "served_since_ms"),
	    .served_until = milliseconds(event, "served_until_ms"),
	    .kind = event_words_find_kind(event),
	    .causes = event_words_find_causes(event),
	    .number = timeline->count};

	if (!made.time || !member_text(event, "kind"))
		return;
	made.observer = find_name(timeline, member_text(event, "observer"));
	made.node = find_name(timeline, node);
	if (made.observer == NOBODY || (node && made.node == NOBODY))
		return;
	made.seen_by = NODE_BIT(made.observer);
	if (timeline->keeps_all || made.kind >= EVENT_DRAIN)
		made.source = json_dumps(event, JSON_COMPACT);
	make_room(timeline);
	timeline->at[timeline->count++] = made;
}

static int
compare(int64_t a, int64_t b)
{
	return (a > b) - (a < b);
}

static int
by_time(const void *left, const void *right)
{
	const struct event *a = left, *b = right;

	return a->time != b->time ? compare(a->time, b->time)
				  : compare((int64_t)a->number, (int64_t)b->number);
}

/* An event that nobody has seen is no longer one. */
static void
sweep(struct timeline *timeline)
{
	size_t kept = 0;

	FOR_EACH_IN (event, timeline)
		if (event->seen_by)
			timeline->at[kept++] = *event;
		else
			free(event->source);
	timeline->count = kept;
}

/* The same record, as several nodes or files have it. */
static void
drop_copies(struct timeline *timeline)
{
	FOR_EACH_IN (event, timeline)
		for (const struct event *other = event; event->seen_by &&
							other-- > timeline->at &&
							other->time == event->time;)
			if (other->observer == event->observer &&
			    other->kind == event->kind && other->node == event->node)
				event->seen_by = 0;
	sweep(timeline);
}

/* A time in which, or a moment at which, a node knew users to be served. */
struct service {
	int64_t since, until;
	int observer;
};

static int
by_begin(const void *a, const void *b)
{
	return compare(
	    ((const struct service *)a)->since, ((const struct service *)b)->since);
}

/*
 * A node that was cut off, or went down first, does not know that the others went on
 * serving. A new node knows no length at all; without earlier service it has none.
 */
static void
correct_outages(struct timeline *timeline)
{
	AUTO_FREE struct service *services =
	    allocate(timeline->count * sizeof(*services));
	int64_t served[TIMELINE_NAMES_MAX] = {0};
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

		if (event->kind != EVENT_OUTAGE)
			continue;
		for (;
		     next < count && services[next].since < event->time - NO_OUTAGE_MS;
		     next++) {
			int64_t *until = &served[services[next].observer];

			*until = MAX(*until, services[next].until);
		}
		for (int i = 0; i < timeline->name_count; i++)
			last = i == event->observer ? last : MAX(last, served[i]);
		if (last && (!event->duration || event->time - last < event->duration))
			event->duration = event->time - last;
		if (event->duration < NO_OUTAGE_MS)
			event->seen_by = 0;
	}
	sweep(timeline);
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
	sweep(timeline);
}

/* The first event in which another node has seen the same; NULL if there is none. */
static struct event *
find_same(const struct timeline *timeline, struct event *event)
{
	struct event *found = NULL;

	for (struct event *other = event; event->kind < EVENT_OUTAGE &&
					  other-- > timeline->at &&
					  other->time >= event->time - SAME_MS;)
		if (other->kind == event->kind && other->node == event->node &&
		    other->seen_by && !(other->seen_by & event->seen_by))
			found = other;
	return found;
}

static void
unite_witnesses(struct timeline *timeline)
{
	const struct event *leader = NULL;

	FOR_EACH_IN (event, timeline) {
		struct event *same = find_same(timeline, event);
		bool is_leader = event->kind == EVENT_LEADER;

		if (same)
			same->seen_by |= event->seen_by;
		/* A node that starts, or comes back, learns who has led all along. */
		if (same || (is_leader && leader && leader->node == event->node))
			event->seen_by = 0;
		else if (is_leader)
			leader = event;
	}
	sweep(timeline);
}

void
timeline_merge(struct timeline *timeline)
{
	if (!timeline->count)
		return;
	qsort(timeline->at, timeline->count, sizeof(*timeline->at), by_time);
	drop_copies(timeline);
	correct_outages(timeline);
	unite_outages(timeline);
	unite_witnesses(timeline);
}

static int
by_name(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* A new array, in the order of the alphabet. */
static json_t *
list_names(const struct timeline *timeline, node_set set)
{
	const char *names[TIMELINE_NAMES_MAX];
	json_t *list = json_array();
	size_t count = 0;

	for (int i = 0; i < timeline->name_count; i++)
		if (set & NODE_BIT(i))
			names[count++] = timeline->names[i];
	qsort(names, count, sizeof(*names), by_name);
	FOR_EACH (name, names, count)
		json_array_append_new(list, json_string(*name));
	return list;
}

void
timeline_add_names(struct text *text, const struct timeline *timeline, node_set set)
{
	json_auto_t *names = list_names(timeline, set);
	const char *separator = "";

	FOR_EACH_ITEM (name, names) {
		text_addf(text, "%s%s", separator, json_string_value(name));
		separator = ", ";
	}
}

static json_t *
make_entry(const struct timeline *timeline, const struct event *event)
{
	static const char *const internal[] = {
	    "observer", "served_since_ms", "served_until_ms"};
	json_t *entry = json_loads(event->source, 0, NULL);
	AUTO(text) words = {0};

	if (event->kind == EVENT_OUTAGE)
		member_set_integer(entry, "duration_ms", event->duration);
	json_object_set_new(entry, "seen_by", list_names(timeline, event->seen_by));
	event_words_add(&words, entry);
	member_set_string(entry, "text", words.data);
	FOR_EACH_OF (name, internal)
		json_object_del(entry, *name);
	return entry;
}

json_t *
timeline_list(const struct timeline *timeline, int64_t since)
{
	json_t *list = json_array();

	FOR_EACH_IN (event, timeline)
		if (event->time >= since)
			json_array_append_new(list, make_entry(timeline, event));
	members_make_printable(list);
	return list;
}
