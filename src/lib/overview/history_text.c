#include "overview/history_text.h"

#include <sys/param.h>

#include "base/clock.h"
#include "base/member.h"
#include "history/availability.h"

#define EVENT_WIDTH_MAX 100

#define INCIDENT_COLUMNS "%-23s  %-19s  %s\n"

static const char *
format_time(const json_t *object, const char *name, char *stamp)
{
	return clock_format(member_integer(object, name) / 1000, stamp);
}

static void
add_events(struct text *text, const json_t *events)
{
	int width = (int)strlen("EVENT");

	if (!json_array_size(events)) {
		text_addf(text, "no events\n");
		return;
	}
	FOR_EACH_ITEM (event, events) {
		int length = (int)strlen(member_string(event, "text"));

		width = MAX(width, MIN(length, EVENT_WIDTH_MAX));
	}
	text_addf(text, "%-23s  %-*s  %s\n", "TIME", width, "EVENT", "SEEN BY");
	FOR_EACH_ITEM (event, events) {
		const char *words = member_string(event, "text");
		char stamp[CLOCK_STAMP_MAX];
		AUTO(text) names = {0};

		FOR_EACH_ITEM (name, member(event, "seen_by"))
			text_add_item(&names, json_string_value(name));
		text_addf(text, "%-23s  %-*s  %s\n",
		    format_time(event, "time_ms", stamp), width, words,
		    text_string(&names));
	}
}

static void
add_availability(struct text *text, const json_t *availability, bool names_end)
{
	json_int_t known = member_integer(availability, "known_since_ms");
	char stamp[CLOCK_STAMP_MAX];

	if (!json_is_number(member(availability, "percent"))) {
		text_addf(
		    text, "The availability is unknown: this period has no records.\n");
		return;
	}
	text_addf(text, "Since %s", clock_format(known / 1000, stamp));
	if (names_end)
		text_addf(
		    text, ", until %s", format_time(availability, "until_ms", stamp));
	text_addf(text, ": available ");
	availability_add_percent(text, availability);
	text_addf(text, ", ");
	availability_add_outages(text, availability);
	text_addf(text, "\n");
	if (known > member_integer(availability, "since_ms"))
		text_addf(text,
		    "The time from %s until %s is unknown: it has no records.\n",
		    format_time(availability, "since_ms", stamp),
		    names_end ? "that beginning" : "then");
	availability_add_gaps(text, availability);
}

static void
add_incidents(struct text *text, const json_t *incidents)
{
	if (!json_array_size(incidents))
		return;
	text_addf(text, "\n" INCIDENT_COLUMNS, "BEGAN", "DOWNTIME", "WHAT HAPPENED");
	FOR_EACH_ITEM (incident, incidents) {
		char stamp[CLOCK_STAMP_MAX];
		AUTO(text) waited = {0};

		availability_add_wait(&waited, incident);
		text_addf(text, INCIDENT_COLUMNS,
		    format_time(incident, "began_ms", stamp), waited.data,
		    member_string(incident, "text"));
	}
}

void
history_text_add(struct text *text, const json_t *found, bool names_end)
{
	if (member(found, "events"))
		add_events(text, member(found, "events"));
	FOR_EACH_ITEM (node, member(found, "missing"))
		text_addf(text,
		    "warning: the latest events that only %s has seen are missing: %s\n",
		    member_string(node, "node"), member_string(node, "fault"));
	if (member(found, "events"))
		text_addf(text, "\n");
	add_availability(text, member(found, "availability"), names_end);
	add_incidents(text, member(found, "incidents"));
}
