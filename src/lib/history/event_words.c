#include "history/event_words.h"

#include "base/clock.h"
#include "base/member.h"

/*
 * Each kind has its name in JSON, and the words that follow the name of the event's
 * node in a sentence.
 */
static const struct wording {
	const char *name, *words;
} kinds[] = {
    [EVENT_STARTED] = {"started", "started"},
    [EVENT_LEADER] = {"leader", "is the leader"},
    [EVENT_NODE_LOST] = {"node-lost", "does not answer"},
    [EVENT_NODE_BACK] = {"node-back", "answers again"},
    [EVENT_ADDRESS_TAKEN] = {"address-taken", "took the virtual IP"},
    [EVENT_ADDRESS_RELEASED] = {"address-released", "gave up the virtual IP"},
    [EVENT_PROXY_IN] = {"proxy-in", "takes users"},
    [EVENT_PROXY_OUT] = {"proxy-out", "stopped taking users"},
    [EVENT_RENAMED] = {"renamed", "is the new name of"},
    [EVENT_REMOVED] = {"removed", "was removed from the cluster file"},
    [EVENT_OUTAGE] = {"outage", "nobody was served"},
    [EVENT_DRAIN] = {"drain", "was drained"},
    [EVENT_UNDRAIN] = {"undrain", "was undrained"},
    [EVENT_APPLY] = {"apply", "applied"},
    [EVENT_ROLLBACK] = {"rollback", "was rolled back"},
    [EVENT_APPLY_FAILED] = {"apply-failed", "failed to apply the cluster file"},
    [EVENT_OVERFLOW] = {"overflow",
	"this day has too many records, and some of the later ones are not kept"},
};

/* The rows are in the order of the bits of enum outage_cause. */
static const struct wording causes[] = {
    {"down", "nodes were down"},
    {"no-holder", "no node had the virtual IP"},
    {"no-leader", "there was no leader"},
    {"no-server", "no web UI answered"},
    {"unreachable", "the virtual IP accepted no connections"},
    {"no-proxy", "no proxy took users"},
};

/* Returns the index of the named row, or `count` if there is none. */
static size_t
find_row(const struct wording *table, size_t count, const char *name)
{
	size_t row = 0;

	while (row < count && !(name && streq(table[row].name, name)))
		row++;
	return row;
}

enum event_kind
event_words_find_kind(const json_t *event)
{
	return (enum event_kind)find_row(
	    kinds, COUNT_OF(kinds), member_text(event, "kind"));
}

unsigned
event_words_find_causes(const json_t *event)
{
	unsigned set = 0;

	FOR_EACH_ITEM (cause, member(event, "causes")) {
		size_t row =
		    find_row(causes, COUNT_OF(causes), json_string_value(cause));

		set |= row < COUNT_OF(causes) ? 1U << row : 0;
	}
	return set;
}

json_t *
event_words_list_causes(unsigned set)
{
	json_t *list = json_array();

	for (size_t i = 0; i < COUNT_OF(causes); i++)
		if (set & 1U << i)
			json_array_append_new(list, json_string(causes[i].name));
	return list;
}

void
event_words_add_causes(struct text *text, unsigned set)
{
	const char *separator = "";

	/* When nodes were down, all else follows from that. */
	set = set & OUTAGE_DOWN ? OUTAGE_DOWN : set;
	for (size_t i = 0; i < COUNT_OF(causes); i++)
		if (set & 1U << i) {
			text_addf(text, "%s%s", separator, causes[i].words);
			separator = ", ";
		}
}

void
event_words_add_duration(struct text *text, json_int_t milliseconds)
{
	const long long seconds = (milliseconds < 0 ? 0 : milliseconds) / 1000;
	const long long minutes = seconds / 60, hours = minutes / 60, days = hours / 24;

	if (minutes < 1)
		text_addf(text, "%lld s", seconds);
	else if (minutes < 10 && seconds % 60)
		text_addf(text, "%lld min %lld s", minutes, seconds % 60);
	else if (hours < 1)
		text_addf(text, "%lld min", minutes);
	else if (days < 2)
		text_addf(text, "%lld h %lld min", hours, minutes % 60);
	else
		text_addf(text, "%lld days", days);
}

void
event_words_set_time(json_t *object, time_t second, json_int_t ago)
{
	char stamp[CLOCK_STAMP_MAX];
	AUTO(text) duration = {0};

	event_words_add_duration(&duration, ago);
	member_set_string(object, "machine", clock_format_as(second, "%FT%TZ", stamp));
	member_set_string(object, "people", clock_format(second, stamp));
	member_set_string(object, "duration", duration.data);
}

void
event_words_add(struct text *text, const json_t *event)
{
	const char *node = member_text(event, "node");
	enum event_kind kind = event_words_find_kind(event);
	unsigned set = event_words_find_causes(event);
	json_int_t duration = member_integer(event, "duration_ms");

	if (!node && kind == EVENT_LEADER) {
		text_addf(text, "there is no leader");
		return;
	}
	text_addf(text, "%s%s%s", node ? node : "", node ? " " : "",
	    kind == EVENT_OTHER ? member_string(event, "kind") : kinds[kind].words);
	if (kind == EVENT_RENAMED)
		text_addf(text, " %s", member_string(event, "former"));
	if (member_integer(event, "generation"))
		text_addf(text, "%s generation %lld",
		    kind == EVENT_ROLLBACK ? " to" : "",
		    member_integer(event, "generation"));
	else if (kind == EVENT_APPLY)
		text_addf(text, " a change");
	if (duration > 0 && duration < INT64_MAX - 500) {
		text_addf(text, " for ");
		event_words_add_duration(text, duration + 500);
	}
	text_addf(text, "%s", set ? ": " : "");
	event_words_add_causes(text, set);
	if (member_text(event, "change"))
		text_addf(text, " (%s)", member_text(event, "change"));
	if (member_text(event, "author"))
		text_addf(text, ", by %s", member_text(event, "author"));
	if (member_text(event, "reason"))
		text_addf(text, ": %s", member_text(event, "reason"));
}
