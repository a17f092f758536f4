#include "overview/timeline.h"

#include <time.h>

#include "base/clock.h"
#include "base/member.h"
#include "host/event_log.h"
#include "overview/event_words.h"

/* Watchers ask once a second, each at its own moment, and their clocks differ a little.
 */
#define SAME_MS 5000
/* What remains of an outage that another node has served through. */
#define NO_OUTAGE_MS 1500
/* Far beyond any real time, and so small that no sum of two overflows. */
#define LAST_MS (INT64_C(1) << 48)

#define COLUMNS "%-23s  %-52s  %s\n"

void
timeline_set_time(json_t *object, time_t second, json_int_t ago)
{
	char machine[32] = "", people[CLOCK_STAMP_MAX];
	AUTO(text) duration = {0};
	struct tm utc;

	if (gmtime_r(&second, &utc))
		strftime(machine, sizeof(machine), "%Y-%m-%dT%H:%M:%SZ", &utc);
	event_words_add_duration(&duration, ago);
	member_set_string(object, "machine", machine);
	member_set_string(object, "people", clock_format(second, people));
	member_set_string(object, "duration", duration.data);
}

/* 0 if the member is no time or length. */
static json_int_t
milliseconds(const json_t *event, const char *name)
{
	json_int_t value = member_integer(event, name);

	return value > 0 && value < LAST_MS ? value : 0;
}

static bool
have_same(const json_t *a, const json_t *b, const char *name)
{
	return json_equal(member(a, name), member(b, name));
}

/* Until when the event shows that users were served, if that began before `end`; or 0.
 */
static json_int_t
find_service(const json_t *event, json_int_t end)
{
	json_int_t since = milliseconds(event, "served_since_ms");
	json_int_t until = milliseconds(event, "served_until_ms");

	return (since ? since : until) < end - NO_OUTAGE_MS ? until : 0;
}

/*
 * A node that was cut off, or went down first, does not know that the others went on
 * serving. Returns whether anything is left of its outage.
 */
static bool
correct_outage(json_t *outage, const json_t *events)
{
	json_int_t end = milliseconds(outage, "time_ms");
	json_int_t begin = end - milliseconds(outage, "duration_ms");

	FOR_EACH_ITEM (event, events) {
		json_int_t served = find_service(event, end);

		if (served > begin && !have_same(event, outage, "observer"))
			begin = served;
	}
	member_set_integer(outage, "duration_ms", end - begin);
	return end - begin >= NO_OUTAGE_MS;
}

static bool
has_seen(const json_t *entry, const json_t *observer)
{
	FOR_EACH_ITEM (name, member(entry, "seen_by"))
		if (json_equal(name, observer))
			return true;
	return false;
}

/* The entry for what another node has seen of the same thing; NULL if there is none. */
static json_t *
find_same(const json_t *timeline, const json_t *event)
{
	json_int_t earliest = milliseconds(event, "time_ms") - SAME_MS;
	json_t *found = NULL;

	for (size_t i = json_array_size(timeline); i-- > 0;) {
		json_t *entry = json_array_get(timeline, i);

		if (milliseconds(entry, "time_ms") < earliest)
			break;
		if (have_same(entry, event, "kind") &&
		    have_same(entry, event, "node") &&
		    !has_seen(entry, member(event, "observer")))
			found = entry;
	}
	return found;
}

static json_t *
make_entry(const json_t *event)
{
	json_t *entry = json_deep_copy(event);

	json_object_set_new(
	    entry, "seen_by", json_pack("[s]", member_string(event, "observer")));
	return entry;
}

static void
finish_entry(json_t *entry)
{
	static const char *const internal[] = {
	    "observer", "served_since_ms", "served_until_ms"};
	AUTO(text) words = {0};

	event_words_add(&words, entry);
	member_set_string(entry, "text", words.data);
	FOR_EACH_OF (name, internal)
		json_object_del(entry, *name);
}

json_t *
timeline_merge(const json_t *events)
{
	json_auto_t *sorted = json_array();
	json_t *timeline = json_array();
	const json_t *leader = NULL;

	FOR_EACH_ITEM (event, events)
		if (milliseconds(event, "time_ms") && member_text(event, "kind") &&
		    member_text(event, "observer"))
			event_log_insert(sorted, event);
	FOR_EACH_ITEM (event, sorted) {
		json_t *same = find_same(timeline, event);
		bool is_leader = member_is(event, "kind", "leader");
		json_auto_t *entry = NULL;

		if (same) {
			json_array_append(
			    member(same, "seen_by"), member(event, "observer"));
			continue;
		}
		/* A node that starts, or comes back, learns who has led all along. */
		if (is_leader && leader && have_same(leader, event, "node"))
			continue;
		leader = is_leader ? event : leader;
		entry = make_entry(event);
		if (member_is(entry, "kind", "outage") &&
		    !correct_outage(entry, sorted))
			continue;
		finish_entry(entry);
		json_array_append(timeline, entry);
	}
	members_make_printable(timeline);
	return timeline;
}

static void
add_witnesses(struct text *names, const json_t *entry)
{
	FOR_EACH_ITEM (name, member(entry, "seen_by"))
		text_add_item(names, json_string_value(name));
}

json_t *
timeline_make(const json_t *judged, int64_t second)
{
	json_auto_t *events = json_array(), *merged = NULL;
	json_t *latest = json_array();

	/* However many a node sends. */
	FOR_EACH_ITEM (node, member(judged, "nodes"))
		for (size_t i = 0; i < EVENT_LOG_LATEST; i++)
			json_array_append(
			    events, json_array_get(member(node, "status.history"), i));
	merged = timeline_merge(events);
	for (size_t i = json_array_size(merged);
	     i-- > 0 && json_array_size(latest) < EVENT_LOG_LATEST;) {
		json_t *entry = json_array_get(merged, i);
		json_int_t time = milliseconds(entry, "time_ms");
		json_t *row = json_pack("{s:O}", "text", member(entry, "text"));
		AUTO(text) names = {0};

		add_witnesses(&names, entry);
		member_set_string(row, "witnesses", text_string(&names));
		timeline_set_time(row, time / 1000, second * 1000 - time);
		json_array_append_new(latest, row);
	}
	return latest;
}

void
timeline_add_table(struct text *text, const json_t *timeline)
{
	text_addf(text, COLUMNS, "TIME", "EVENT", "SEEN BY");
	FOR_EACH_ITEM (entry, timeline) {
		char stamp[CLOCK_STAMP_MAX];
		AUTO(text) names = {0};

		add_witnesses(&names, entry);
		text_addf(text, COLUMNS,
		    clock_format(milliseconds(entry, "time_ms") / 1000, stamp),
		    member_string(entry, "text"), text_string(&names));
	}
}
