#include "overview/history_picture.h"

#include <sys/param.h>

#include "base/clock.h"
#include "base/member.h"
#include "history/records.h"
#include "history/state_timeline.h"
#include "overview/html.h"

/*
 * The width has this many steps. Spans that are closer than the gap are drawn as one,
 * which bounds the size of the page.
 */
#define STEPS 1000
#define GAP   2

/*
 * The sizes are pixels of a lane that is 28 high. The style's strokes keep the shortest
 * span visible.
 */
struct shape {
	const char *class, *words;
	int top, height;
};

static const struct shape served = {"served", "served", 11, 6},
			  outage = {"outage", "outage", 1, 26},
			  planned = {"planned", "planned outage", 7, 14},
			  unknown = {"unknown", "unknown", 13, 2};
static const struct shape states[STATE_COUNT] = {
    [STATE_LEADER] = {"led", "leader", 4, 10},
    [STATE_ACTIVE] = {"held", "held the virtual IP", 19, 4},
    [STATE_DRAINED] = {"drained", "drained", 1, 26},
    [STATE_DOWN] = {"away", "down", 1, 26},
};

static const char *
name_shape(const struct shape *shape, const struct time_range *range)
{
	return shape == &states[STATE_ACTIVE] &&
		       member_is_true(range->analysis, "balanced")
		   ? "took users"
		   : shape->words;
}

/* Draws the spans of one shape, which come in their order. */
struct pen {
	struct text *page;
	const struct time_range *range;
	const struct shape *shape;
	int from, to; /* the span that is not drawn yet; `to` is 0 if there is none */
	int64_t total;
};

static int
place(const struct time_range *range, int64_t time)
{
	return (int)((time - range->since) * STEPS / (range->until - range->since));
}

static void
add_box(struct text *page, const struct shape *shape, int from, int to)
{
	text_addf(page,
	    "<rect class=\"%s\" x=\"%d.%d%%\" width=\"%d.%d%%\" y=\"%d\" height=\"%d\"/>",
	    shape->class, from / 10, from % 10, (to - from) / 10, (to - from) % 10,
	    shape->top, shape->height);
}

static void
lift(struct pen *pen)
{
	if (pen->to)
		add_box(pen->page, pen->shape, pen->from, pen->to);
	pen->to = 0;
}

static void
draw(struct pen *pen, int64_t begin, int64_t end)
{
	int from;

	begin = MAX(begin, pen->range->since);
	end = MIN(end, pen->range->until);
	if (begin >= end)
		return;
	pen->total += end - begin;
	from = MIN(place(pen->range, begin), STEPS - 1);
	if (from > pen->to + GAP)
		lift(pen);
	pen->from = pen->to ? pen->from : from;
	pen->to = MAX(MAX(pen->to, place(pen->range, end)), from + 1);
}

static int64_t
time_at(const json_t *spans, size_t at)
{
	return at < json_array_size(spans)
		   ? json_integer_value(json_array_get(spans, at))
		   : INT64_MAX;
}

static void
draw_once(struct pen pen, const struct shape *shape, int64_t begin, int64_t end)
{
	pen.shape = shape;
	draw(&pen, begin, end);
	lift(&pen);
}

/*
 * Draws the spans that are not in `but`, which is a subset of them. Returns their
 * length.
 */
static int64_t
draw_all(
    struct pen pen, const struct shape *shape, const json_t *spans, const json_t *but)
{
	size_t skipped = 0;

	pen.shape = shape;
	for (size_t i = 0; i < json_array_size(spans); i += 2)
		if (time_at(spans, i) == time_at(but, skipped))
			skipped += 2;
		else
			draw(&pen, time_at(spans, i), time_at(spans, i + 1));
	lift(&pen);
	return pen.total;
}

/*
 * Draws the line that lies below the outages: thick where it is measured, and thin
 * elsewhere.
 */
static void
draw_coverage(struct pen pen)
{
	const json_t *gaps = member(pen.range->analysis, "unknown");
	int64_t from = time_range_known_since(pen.range),
		until = time_range_known_until(pen.range);

	draw_once(pen, &unknown, 0, from);
	draw_all(pen, &unknown, gaps, NULL);
	draw_once(pen, &unknown, until, INT64_MAX);
	pen.shape = &served;
	for (size_t i = 0; i <= json_array_size(gaps); i += 2) {
		draw(&pen, from, MIN(time_at(gaps, i), until));
		from = time_at(gaps, i + 1);
	}
	lift(&pen);
}

/* `words` is the text alternative for users who cannot see the lane. */
static void
add_lane(
    struct text *page, const char *name, const char *words, const struct text *boxes)
{
	AUTO_FREE char *escaped = html_escape(name);

	text_addf(page,
	    "<b>%s</b><svg class=\"lane\" role=\"img\" aria-label=\"%s\">%s</svg>\n",
	    escaped, words, text_string(boxes));
}

static void
add_users(struct text *page, const struct time_range *range)
{
	const json_t *excused = member(range->analysis, "planned");
	json_auto_t *availability = availability_make(range);
	int64_t unserved = member_integer(range->analysis, "unserved_since_ms");
	AUTO(text) boxes = {0}, words = {0};
	const struct pen pen = {.page = &boxes, .range = range};

	draw_coverage(pen);
	draw_all(pen, &planned, excused, NULL);
	draw_all(pen, &outage, member(range->analysis, "outages"), excused);
	if (unserved)
		draw_once(pen, &outage, unserved, time_range_known_until(range));
	availability_add_outages(&words, availability);
	add_lane(page, "Users", words.data, &boxes);
}

static void
add_node(struct text *page, const struct time_range *range, const char *name)
{
	const json_t *own = json_object_get(member(range->analysis, "nodes"), name);
	AUTO(text) boxes = {0}, words = {0};
	const struct pen pen = {.page = &boxes, .range = range};

	/* Shapes that cover the whole lane are drawn first, below the others. */
	for (enum timeline_state state = STATE_COUNT; state-- > 0;) {
		int64_t total = draw_all(
		    pen, &states[state], member(own, timeline_state_name(state)), NULL);

		if (!total)
			continue;
		text_add_item(&words, name_shape(&states[state], range));
		text_addf(&words, " for ");
		event_words_add_duration(&words, total);
	}
	add_lane(page, name, words.length ? words.data : "nothing to show", &boxes);
}

static const char *
format_tick(int64_t time, int64_t step, char *label)
{
	return clock_format_as(time / 1000,
	    step < DAY_MS    ? "%H:%M"
	    : step == DAY_MS ? "%a"
			     : "%b %d",
	    label);
}

/* The ticks stand at round times in UTC, and weeks begin on Monday. */
static void
add_axis(struct text *page, const struct time_range *range)
{
	const int64_t monday = 4 * DAY_MS, length = range->until - range->since;
	const int64_t step = length <= DAY_MS       ? length / 4
			     : length <= 7 * DAY_MS ? DAY_MS
						    : 7 * DAY_MS;

	text_addf(page, "<small>UTC</small><svg class=\"axis\" aria-hidden=\"true\">");
	for (int64_t time = ((range->since - monday) / step + 1) * step + monday;
	     time < range->until; time += step) {
		int at = place(range, time);
		char label[CLOCK_STAMP_MAX];

		text_addf(page,
		    "<rect x=\"%d.%d%%\" width=\"1\" height=\"5\"/>"
		    "<text x=\"%d.%d%%\" y=\"18\">%s</text>",
		    at / 10, at % 10, at / 10, at % 10, format_tick(time, step, label));
	}
	text_addf(page, "</svg>\n");
}

static void
add_legend(struct text *page, const struct time_range *range)
{
	const struct shape *const shapes[] = {&served, &outage, &planned, &unknown,
	    &states[STATE_LEADER], &states[STATE_ACTIVE], &states[STATE_DRAINED],
	    &states[STATE_DOWN]};

	text_addf(page, "<figcaption>");
	FOR_EACH_OF (shape, shapes) {
		text_addf(
		    page, "<span><svg viewBox=\"0 0 28 28\" aria-hidden=\"true\">");
		add_box(page, *shape, STEPS / 10, STEPS * 9 / 10);
		text_addf(page, "</svg>%s</span>\n", name_shape(*shape, range));
	}
	text_addf(page,
	    "<svg class=\"stock\" aria-hidden=\"true\"><pattern id=\"hatch\" width=\"6\" "
	    "height=\"6\" patternUnits=\"userSpaceOnUse\" patternTransform=\"rotate(45)\">"
	    "<rect width=\"2\" height=\"6\"/></pattern></svg></figcaption>\n");
}

void
history_picture_add(
    struct text *page, const struct cluster *cluster, const struct time_range *range)
{
	text_addf(page, "<figure>\n<div class=\"lanes\">\n");
	add_users(page, range);
	FOR_EACH_NODE (node, cluster)
		add_node(page, range, node->name);
	add_axis(page, range);
	text_addf(page, "</div>\n");
	add_legend(page, range);
	text_addf(page, "</figure>\n");
}
