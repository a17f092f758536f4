#include "overview/event_words.h"

#include "base/member.h"

/* A sentence begins with the name of the event's node, if it has one. */
static const struct wording {
	const char *name, *words;
} kinds[] = {
    {"started", "started"},
    {"leader", "is the leader"},
    {"node-lost", "does not answer"},
    {"node-back", "answers again"},
    {"address-taken", "took the virtual IP"},
    {"address-released", "gave up the virtual IP"},
    {"outage", "nobody was served"},
    {"drain", "was drained"},
    {"undrain", "was undrained"},
    {"apply", "applied"},
    {"rollback", "was rolled back"},
    {"apply-failed", "failed to apply the cluster file"},
};

static const struct wording causes[] = {
    {"down", "nodes were down"},
    {"no-holder", "no node had the virtual IP"},
    {"no-leader", "there was no leader"},
    {"no-server", "no web UI answered"},
};

static const char *
find_words(const struct wording *table, size_t count, const char *name)
{
	FOR_EACH (row, table, count)
		if (streq(row->name, name))
			return row->words;
	return name;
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

/* When nodes were down, all else follows from that. */
static void
add_causes(struct text *text, const json_t *event)
{
	const char *separator = ": ";

	FOR_EACH_ITEM (cause, member(event, "causes")) {
		if (!json_is_string(cause))
			continue;
		text_addf(text, "%s%s", separator,
		    find_words(causes, COUNT_OF(causes), json_string_value(cause)));
		separator = ", ";
		if (streq(json_string_value(cause), "down"))
			break;
	}
}

void
event_words_add(struct text *text, const json_t *event)
{
	const char *node = member_text(event, "node"),
		   *kind = member_string(event, "kind");
	json_int_t duration = member_integer(event, "duration_ms");

	if (!node && streq(kind, "leader")) {
		text_addf(text, "there is no leader");
		return;
	}
	text_addf(text, "%s%s%s", node ? node : "", node ? " " : "",
	    find_words(kinds, COUNT_OF(kinds), kind));
	if (member_integer(event, "generation"))
		text_addf(text, "%s generation %lld",
		    streq(kind, "rollback") ? " to" : "",
		    member_integer(event, "generation"));
	else if (streq(kind, "apply"))
		text_addf(text, " a change");
	if (duration > 0 && duration < INT64_MAX - 500) {
		text_addf(text, " for ");
		event_words_add_duration(text, duration + 500);
	}
	add_causes(text, event);
	if (member_text(event, "change"))
		text_addf(text, " (%s)", member_text(event, "change"));
	if (member_text(event, "author"))
		text_addf(text, ", by %s", member_text(event, "author"));
	if (member_text(event, "reason"))
		text_addf(text, ": %s", member_text(event, "reason"));
}
