#include "overview/history_section.h"

#include "base/clock.h"
#include "base/member.h"
#include "history/merge.h"
#include "history/summary.h"
#include "overview/history_picture.h"
#include "overview/html.h"

/* clang-format off */
static const char heading[] =
    "<div class=\"bar\">\n<h2 id=\"period\">The last {{period}}</h2>\n"
    "<nav aria-labelledby=\"period\">"
    "{{#periods}}<a href=\"{{url}}#period\"{{#is_shown}} aria-current=\"true\"{{/is_shown}}>{{name}}</a>{{/periods}}"
    "</nav>\n</div>\n"
    "{{#is_known}}<p class=\"total\"><strong>{{percent}} available</strong> {{outages}}"
    "{{#known_since}}; the records begin on {{known_since}}{{/known_since}}</p>\n"
    "{{#gaps}}<p>{{gaps}}</p>\n{{/gaps}}{{/is_known}}"
    "{{^is_known}}<p>This node has no records yet.</p>\n{{/is_known}}";

static const char lists[] =
    "{{#has_incidents}}" HTML_TABLE("incidents", "Incidents",
	HTML_COLUMN("Began") HTML_COLUMN("Downtime") HTML_COLUMN("What happened"))
    "{{#incidents}}" HTML_ROW(HTML_TIME,
	HTML_CELL("Downtime", "<span class=\"number {{class}}\">{{waited}}</span>")
	HTML_CELL("What happened", "{{text}}"))
    "{{/incidents}}" HTML_TABLE_END
    "{{#has_more}}<p>For the others run <code>cmonha-ui history --incidents</code>.</p>\n{{/has_more}}"
    "{{/has_incidents}}"
    "{{#has_events}}<details{{#is_paused}} open{{/is_paused}}>\n<summary id=\"history\">The latest events</summary>\n"
    "{{^is_paused}}<p><a href=\"{{paused_url}}#history\">Pause refresh</a> to keep them open.</p>\n{{/is_paused}}"
    HTML_TABLE_OF("history",
	HTML_COLUMN("Time") HTML_COLUMN("Ago") HTML_COLUMN("Event") HTML_COLUMN("Seen by"))
    "{{#events}}" HTML_ROW(HTML_TIME, HTML_CELL("Ago", "{{duration}}")
	HTML_CELL("Event", "{{text}}") HTML_CELL("Seen by", "{{witnesses}}"))
    "{{/events}}" HTML_TABLE_END
    "<p>For earlier events run <code>cmonha-ui history</code>.</p>\n</details>\n{{/has_events}}";
/* clang-format on */

static json_t *
make_heading(const struct time_range *range, const struct period *shown, bool is_paused)
{
	json_auto_t *availability = availability_make(range);
	int64_t known = time_range_known_since(range);
	AUTO(text) percent = {0}, outages = {0}, gaps = {0};
	bool is_known = known < range->until;
	bool begins_later = known > range->since;
	json_t *list = json_array();
	char stamp[CLOCK_STAMP_MAX];

	for (const struct period *period = periods; period->name; period++)
		json_array_append_new(list,
		    json_pack("{s:s, s:s, s:b}", "name", period->name, "url",
			PAGE_URL(is_paused, period), "is_shown", period == shown));
	availability_add_percent(&percent, availability);
	availability_add_outages(&outages, availability);
	availability_add_gaps(&gaps, availability);
	return json_pack("{s:s, s:o, s:b, s:s, s:s, s:s, s:s}", "period", shown->name,
	    "periods", list, "is_known", is_known, "percent", percent.data, "outages",
	    outages.data, "gaps", text_string(&gaps), "known_since",
	    begins_later ? clock_format(known / 1000, stamp) : "");
}

/* Returns the rows of the incidents, the newest first. */
static json_t *
make_incidents(const struct time_range *range)
{
	json_auto_t *incidents = availability_list_incidents(range, SUMMARY_INCIDENTS);
	json_t *rows = json_array();

	FOR_EACH_ITEM (incident, incidents) {
		const char *class = json_is_null(member(incident, "waited_ms"))
					? "warning"
				    : !member_integer(incident, "waited_ms") ? "calm"
				    : member_is_true(incident, "planned")    ? "warning"
									  : "critical";
		AUTO(text) waited = {0};
		json_t *row;

		availability_add_wait(&waited, incident);
		row = json_pack("{s:s, s:s, s:s}", "text",
		    member_string(incident, "text"), "waited", waited.data, "class",
		    class);
		event_words_set_time(
		    row, member_integer(incident, "began_ms") / 1000, 0);
		json_array_insert_new(rows, 0, row);
	}
	return rows;
}

/* Returns the latest of the events that the nodes report, the newest first. */
static json_t *
make_events(const json_t *judged, int64_t now)
{
	AUTO(timeline) timeline = {.keeps_all = true};
	json_auto_t *merged = NULL;
	json_t *rows = json_array();

	FOR_EACH_ITEM (node, member(judged, "nodes"))
		for (size_t i = 0; i < EVENT_LOG_LATEST; i++)
			timeline_add(json_array_get(member(node, "status.history"), i),
			    &timeline);
	merge_timeline(&timeline);
	merged = timeline_list(
	    &timeline, timeline.count > EVENT_LOG_LATEST
			   ? timeline.at[timeline.count - EVENT_LOG_LATEST].time
			   : 0);
	FOR_EACH_ITEM (entry, merged) {
		json_int_t time = member_integer(entry, "time_ms");
		json_t *row = json_pack("{s:O}", "text", member(entry, "text"));
		AUTO(text) names = {0};

		FOR_EACH_ITEM (name, member(entry, "seen_by"))
			text_add_item(&names, json_string_value(name));
		member_set_string(row, "witnesses", text_string(&names));
		event_words_set_time(row, time / 1000, now - time);
		json_array_insert_new(rows, 0, row);
	}
	return rows;
}

void
history_section_add(struct text *page, const struct cluster *cluster,
    const json_t *judged, const struct page_view *view)
{
	const struct period *period = view->period ? view->period : period_find("");
	/* The period includes the current second. */
	int64_t now = view->range.until ? view->range.until : (view->second + 1) * 1000;
	struct time_range range = view->range;
	json_t *incidents, *events = make_events(judged, now - 1000);

	range.since = now - period->length;
	range.until = now;
	range.cause = member_text(judged, "service.text");
	incidents = make_incidents(&range);
	html_add(page, heading, make_heading(&range, period, view->is_paused));
	if (time_range_known_since(&range) < now)
		history_picture_add(page, cluster, &range);
	html_add(page, lists,
	    json_pack("{s:b, s:b, s:b, s:b, s:s, s:o, s:o}", "has_incidents",
		json_array_size(incidents) > 0, "has_more",
		json_array_size(incidents) >= SUMMARY_INCIDENTS, "has_events",
		json_array_size(events) > 0, "is_paused", view->is_paused, "paused_url",
		PAGE_URL(true, period), "incidents", incidents, "events", events));
}
