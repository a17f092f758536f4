#include "history/availability.h"

#include <sys/param.h>

#include "base/clock.h"
#include "base/member.h"
#include "history/records.h"
#include "history/event_words.h"

/* An incident that is this close to the start of an outage is its cause. */
#define CAUSE_MS 5000

const struct period periods[] = {{"hour", DAY_MS / 24}, {"day", DAY_MS},
    {"week", 7 * DAY_MS}, {"month", 30 * DAY_MS}, {0}};

const struct period *
period_find(const char *name)
{
	for (const struct period *period = periods; period->name; period++)
		if (streq(period->name, name))
			return period;
	return &periods[1];
}

int64_t
time_range_known_since(const struct time_range *range)
{
	int64_t known = member_integer(range->analysis, "known_since_ms");

	return known ? MIN(MAX(known, range->since), range->until) : range->until;
}

int64_t
time_range_known_until(const struct time_range *range)
{
	if (!range->unknown_since)
		return range->until;
	return MAX(
	    MIN(range->unknown_since, range->until), time_range_known_since(range));
}

/* This sums up intervals, as far as they lie between `since` and `until`. */
struct tally {
	int64_t since, until;
	json_int_t count, total, longest;
};

static void
count_span(struct tally *tally, int64_t begin, int64_t end)
{
	int64_t length = MIN(end, tally->until) - MAX(begin, tally->since);

	if (length <= 0)
		return;
	tally->count++;
	tally->total += length;
	tally->longest = MAX(tally->longest, length);
}

/* Sums up the intervals in the analysis's array `name`, within the known range. */
static struct tally
count_spans(const struct time_range *range, const char *name)
{
	const json_t *spans = member(range->analysis, name);
	struct tally tally = {.since = time_range_known_since(range),
	    .until = time_range_known_until(range)};

	for (size_t i = 0; i + 1 < json_array_size(spans); i += 2)
		count_span(&tally, json_integer_value(json_array_get(spans, i)),
		    json_integer_value(json_array_get(spans, i + 1)));
	return tally;
}

static json_t *
list_overflowed_days(const struct time_range *range)
{
	json_t *days = json_array();
	char stamp[CLOCK_STAMP_MAX];

	FOR_EACH_ITEM (day, member(range->analysis, "overflows"))
		if (json_integer_value(day) + DAY_MS > range->since &&
		    json_integer_value(day) < range->until)
			json_array_append_new(
			    days, json_string(clock_format_as(
				      json_integer_value(day) / 1000, "%F", stamp)));
	return days;
}

json_t *
availability_make(const struct time_range *range)
{
	struct tally all = count_spans(range, "outages");
	int64_t known = all.until - all.since - count_spans(range, "unknown").total;
	int64_t since = range->since ? MIN(range->since, range->until) : all.since;
	int64_t unserved = member_integer(range->analysis, "unserved_since_ms");

	if (unserved)
		count_span(&all, unserved, all.until);
	return json_pack("{s:I, s:I, s:I, s:o?, s:I, s:I, s:I, s:I, s:I, s:o, s:O*}",
	    "since_ms", (json_int_t)since, "until_ms", (json_int_t)range->until,
	    "unknown_ms", (json_int_t)(range->until - since - known), "percent",
	    known ? json_real(100.0 * (double)(known - all.total) / (double)known)
		  : NULL,
	    "outages", all.count, "outage_ms", all.total, "planned_ms",
	    count_spans(range, "planned").total, "longest_ms", all.longest,
	    "known_since_ms", (json_int_t)all.since, "overflowed_days",
	    list_overflowed_days(range), "balanced",
	    member(range->analysis, "balanced"));
}

/* The percentage is rounded down, so that only a range without outages has 100 %. */
void
availability_add_percent(struct text *text, const json_t *availability)
{
	double percent = json_number_value(member(availability, "percent"));
	int digits = percent < 99 ? 1 : percent < 99.9 ? 2 : 3;
	double scale = digits == 1 ? 10 : digits == 2 ? 100 : 1000;

	if (!json_is_number(member(availability, "percent")))
		text_addf(text, "unknown");
	else if (!member_integer(availability, "outages"))
		text_addf(text, "100 %%");
	else
		text_addf(
		    text, "%.*f %%", digits, (double)(long)(percent * scale) / scale);
}

/* Appends `before`, and then the duration in the field `name`, rounded to seconds. */
static void
add_length(
    struct text *text, const char *before, const json_t *object, const char *name)
{
	text_addf(text, "%s", before);
	event_words_add_duration(text, member_integer(object, name) + 500);
}

void
availability_add_outages(struct text *text, const json_t *availability)
{
	json_int_t count = member_integer(availability, "outages");

	if (count == 0) {
		text_addf(text, "no outage");
		return;
	}
	text_addf(text, "%lld outage%s", count, count > 1 ? "s" : "");
	add_length(text, count > 1 ? ", " : " of ", availability, "outage_ms");
	if (count > 1)
		add_length(text, " in all, the longest ", availability, "longest_ms");
	if (!member_integer(availability, "planned_ms"))
		return;
	add_length(text, "; ", availability, "planned_ms");
	text_addf(text, " planned");
}

void
availability_add_gaps(struct text *text, const json_t *availability)
{
	json_int_t gaps = member_integer(availability, "unknown_ms") -
			  (member_integer(availability, "known_since_ms") -
			      member_integer(availability, "since_ms"));

	if (member_is_true(availability, "balanced"))
		text_addf(text,
		    "This measures whether some proxy served, and not the load balancer.\n");
	if (gaps > 0) {
		text_addf(text, "No node could tell whether users were served for ");
		event_words_add_duration(text, MAX(gaps + 500, 1000));
		text_addf(text, " of this period.\n");
	}
	FOR_EACH_ITEM (day, member(availability, "overflowed_days"))
		text_addf(text,
		    "The records of %s (UTC) are incomplete: that day had more than the archive keeps.\n",
		    json_string_value(day));
}

/*
 * Adds the outage that has lasted from `since` to a list of incidents. The analysis
 * lacks it, because an outage gets its event only when it ends.
 */
static void
add_ongoing(json_t *list, const struct time_range *range, int64_t since)
{
	const char *cause = range->cause ? range->cause : "nobody is served";
	const char *reason = member_text(range->analysis, "unserved_reason");
	json_t *found = NULL;

	FOR_EACH_ITEM (incident, list)
		if (!found && !member_integer(incident, "waited_ms") &&
		    llabs(member_integer(incident, "began_ms") - since) <= CAUSE_MS)
			found = incident;
	if (!found) {
		found = json_pack("{s:I, s:b, s:s, s:n, s:n, s:s}", "began_ms",
		    (json_int_t)since, "planned", false, "cause", cause, "leader",
		    "virtual_ip", "text", cause);
		json_array_append_new(list, found);
	}
	if (reason)
		json_object_set_new(found, "text",
		    json_sprintf("%s (%s)", member_string(found, "text"), reason));
	member_set_integer(
	    found, "waited_ms", MAX(time_range_known_until(range) - since, 1));
	member_set_integer(found, "outage_began_ms", since);
	json_object_set_new(found, "whole_ms", json_null());
	member_set_bool(found, "ongoing", true);
}

/* Removes the oldest incidents without downtime, and only then the oldest others. */
static void
shorten(json_t *list, size_t most)
{
	for (size_t i = 0; i < json_array_size(list) && json_array_size(list) > most;)
		if (member_integer(json_array_get(list, i), "waited_ms"))
			i++;
		else
			json_array_remove(list, i);
	while (json_array_size(list) > most)
		json_array_remove(list, 0);
}

json_t *
availability_list_incidents(const struct time_range *range, size_t most)
{
	const json_t *all = member(range->analysis, "incidents");
	int64_t unserved = member_integer(range->analysis, "unserved_since_ms");
	json_t *list = json_array();

	for (size_t i = json_array_size(all); i-- > 0;) {
		json_t *incident = json_array_get(all, i);

		if (member_integer(incident, "began_ms") < range->since &&
		    member_integer(incident, "outage_began_ms") +
			    member_integer(incident, "waited_ms") <=
			range->since)
			continue;
		json_array_insert_new(list, 0, json_copy(incident));
	}
	shorten(list, most);
	if (unserved && unserved < range->until && range->since <= range->until)
		add_ongoing(list, range, unserved);
	return list;
}

void
availability_add_wait(struct text *text, const json_t *incident)
{
	if (member_integer(incident, "waited_ms"))
		add_length(text, "", incident, "waited_ms");
	else
		text_addf(text, "%s",
		    json_is_null(member(incident, "waited_ms")) ? "unknown" : "none");
	if (member_is_true(incident, "ongoing"))
		text_addf(text, " so far");
	else if (member_is_true(incident, "planned"))
		text_addf(text, " (planned)");
}
