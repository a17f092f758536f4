#include "history/records.h"

#include <sys/param.h>
#include <time.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"
#include "history/event_words.h"
#include "history/live.h"

#define NAME_FORMAT "%Y-%m-%d"
#define LINE_LIMIT  2048
/*
 * A page takes further days only up to this size, because the health check parses it
 * while its other clients wait.
 */
#define PAGE_BYTES (256 << 10)

static const struct {
	const char *route, *member, *directory;
	/* This file is in memory, and takes the records while the disk is full. */
	const char *spare;
	size_t limit;
} layouts[RECORD_TYPES] = {
    [RECORD_EVENT] = {"/history", "events", RECORDS_DIRECTORY,
	HISTORY_RUNTIME_DIRECTORY "/events", RECORDS_LIMIT},
    [RECORD_SPAN] = {"/measurements", "spans", RECORDS_DIRECTORY "/spans",
	HISTORY_RUNTIME_DIRECTORY "/spans", RECORDS_LIMIT / 2},
};

struct day {
	int64_t begin;
	size_t bytes;
};

/* The days for which the archive has a file, the oldest first. */
struct days {
	struct day *at;
	size_t count;
};

static void
days_free(struct days *days)
{
	free(days->at);
}

/*
 * Returns the path of the file for the day that starts at `begin`. The caller frees it.
 */
static char *
day_path(const char *root, enum record_type type, int64_t begin)
{
	char name[CLOCK_STAMP_MAX];

	clock_format_as(begin / 1000, NAME_FORMAT, name);
	return format_string("%s%s/%s", root, layouts[type].directory, name);
}

static size_t
size_of(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 ? (size_t)status.st_size : 0;
}

static struct days
list_days(const char *root, enum record_type type)
{
	AUTO_FREE char *names = file_list(BELOW(root, layouts[type].directory));
	/* No date that strptime(3) accepts is shorter than this one. */
	size_t most = strlen(names) / strlen("1-1-1") + 1;
	struct days days = {.at = allocate(most * sizeof(*days.at))};

	FOR_EACH_WORD (name, names, "/") {
		struct tm utc = {0};
		const char *rest = strptime(name, NAME_FORMAT, &utc);

		if (rest && !*rest)
			days.at[days.count++] = (struct day){
			    timegm(&utc) * INT64_C(1000),
			    size_of(
				PATH("%s%s/%s", root, layouts[type].directory, name))};
	}
	return days;
}

/* All overflow events of one day count as the same record, since one is enough. */
bool
records_remember(json_t *known, const json_t *event)
{
	json_int_t time = member_integer(event, "time_ms");
	AUTO_FREE char *key =
	    member_is(event, "kind", "overflow")
		? format_string("%lld", time / DAY_MS)
		: format_string("%lld %s %s %s", time, member_string(event, "observer"),
		      member_string(event, "kind"), member_string(event, "node"));

	return !json_object_get(known, key) &&
	       json_object_set_new(known, key, json_true()) == 0;
}

static void
add_to_set(json_t *event, void *known)
{
	records_remember(known, event);
}

static void
add_to_array(json_t *event, void *events)
{
	json_array_append(events, event);
}

/*
 * Returns the size up to which a day's file takes this record. The kinds of event that
 * flap most get the least room, so that they are dropped first.
 */
static size_t
find_room(enum record_type type, const json_t *record)
{
	enum event_kind kind = event_words_find_kind(record);

	if (kind == EVENT_OVERFLOW)
		return FILE_LIMIT;
	if (type == RECORD_SPAN || (kind >= EVENT_RENAMED && kind != EVENT_OTHER))
		return RECORDS_DAY_LIMIT;
	if (kind == EVENT_NODE_LOST || kind == EVENT_NODE_BACK || kind == EVENT_OTHER)
		return (size_t)RECORDS_DAY_LIMIT / 4 * 3;
	return (size_t)RECORDS_DAY_LIMIT / 8 * 7;
}

/* A batch has the records that are to be added to one day. */
struct batch {
	enum record_type type;
	const json_t *records;
	/* This is the first record for which there was no room, or NULL. */
	const json_t *dropped;
};

/*
 * Appends a line for each record of the batch that is not in the set `known`, if it
 * fits into a file that already has `used` bytes.
 */
static void
add_new_lines(struct text *lines, struct batch *batch, json_t *known, size_t used)
{
	FOR_EACH_ITEM (record, batch->records) {
		AUTO(text) line = {0};

		if (!records_remember(known, record))
			continue;
		members_print(&line, record, JSON_COMPACT);
		if (line.length > LINE_LIMIT)
			continue;
		if (used + lines->length + line.length <=
		    find_room(batch->type, record))
			text_add(lines, &line);
		else if (!batch->dropped)
			batch->dropped = record;
	}
}

/*
 * Writes the batch's new records to their day's file, or else to the spare file.
 * Returns whether any was written.
 */
static bool
add_to_day(const char *root, struct batch *batch)
{
	int64_t begin = member_integer(json_array_get(batch->records, 0), "time_ms") /
			DAY_MS * DAY_MS;
	AUTO_FREE char *path = day_path(root, batch->type, begin);
	const char *spare = BELOW(root, layouts[batch->type].spare);
	json_auto_t *known = json_object(), *in_memory = NULL;
	struct event_scan scan = {0, INT64_MAX, add_to_set, known};
	AUTO(text) lines = {0};

	event_log_scan_file(path, &scan);
	in_memory = json_copy(known);
	add_new_lines(&lines, batch, known, size_of(path));
	if (!lines.length || event_log_write(path, &lines) == 0)
		return lines.length > 0;
	if (begin + 2 * DAY_MS < clock_wall())
		return false;
	scan.context = in_memory;
	event_log_scan_rotated(spare, &scan);
	text_clear(&lines);
	add_new_lines(&lines, batch, in_memory, 0);
	return lines.length && event_log_append(spare, &lines) == 0;
}

/*
 * Records that a day has dropped records. An event tells the administrator. If spans
 * were dropped, a SPAN_OVERFLOW also covers the rest of the day, because the remaining
 * spans alone could show an outage that a dropped one would have refuted.
 */
static bool
note_overflow(const char *root, const struct batch *batch)
{
	const char *observer = member_string(batch->dropped, "observer");
	int64_t time = member_integer(batch->dropped, "time_ms");
	const struct span span = {.result = SPAN_OVERFLOW,
	    .begin = time - SPAN_LONGEST_MS,
	    .end = (time / DAY_MS + 1) * DAY_MS - 1};
	json_auto_t *events =
	    json_pack("[o]", event_log_make("overflow", NULL, observer));
	json_auto_t *spans = json_pack("[o]", span_to_json(&span, observer));
	bool is_new = batch->type == RECORD_SPAN &&
		      add_to_day(root, &(struct batch){RECORD_SPAN, spans, NULL});

	member_set_integer(json_array_get(events, 0), "time_ms", time);
	return add_to_day(root, &(struct batch){RECORD_EVENT, events, NULL}) || is_new;
}

/* Deletes the oldest days of a type, until the rest is within its limit. */
static void
prune(const char *root, enum record_type type)
{
	AUTO(days) days = list_days(root, type);
	size_t total = 0;

	for (size_t i = days.count; i-- > 0;) {
		AUTO_FREE char *path = day_path(root, type, days.at[i].begin);

		/* A small file takes a whole block. */
		total += MAX(days.at[i].bytes, 4096);
		if (total > layouts[type].limit)
			file_remove(path);
	}
}

bool
records_add(const char *root, enum record_type type, const json_t *events)
{
	/*
	 * Future days are refused, because they would never be the oldest and so never
	 * be pruned.
	 */
	int64_t latest = clock_wall() + DAY_MS;
	json_auto_t *by_day = json_object();
	bool has_news = false;
	const char *number;
	json_t *of_day;

	FOR_EACH_ITEM (event, events) {
		int64_t time = member_integer(event, "time_ms");
		AUTO_FREE char *key = format_string("%lld", (long long)(time / DAY_MS));

		if (time <= 0 || time > latest || !member_text(event, "kind") ||
		    !member_text(event, "observer"))
			continue;
		if (!json_object_get(by_day, key))
			json_object_set_new(by_day, key, json_array());
		json_array_append(json_object_get(by_day, key), event);
	}
	json_object_foreach (by_day, number, of_day) {
		struct batch batch = {type, of_day, NULL};

		has_news |= add_to_day(root, &batch);
		if (batch.dropped)
			has_news |= note_overflow(root, &batch);
	}
	if (has_news)
		prune(root, type);
	return has_news;
}

bool
records_add_own(const char *root, int64_t since)
{
	bool has_news = false;

	for (enum record_type type = 0; type < RECORD_TYPES; type++) {
		json_auto_t *records = json_array();
		struct event_scan scan = {since, INT64_MAX, add_to_array, records};

		if (type == RECORD_EVENT)
			event_log_scan(root, &scan);
		scan.since = 0;
		event_log_scan_rotated(BELOW(root, layouts[type].spare), &scan);
		has_news |= records_add(root, type, records);
	}
	return has_news;
}

/* Scans the records that may not have reached the archive yet. */
static void
scan_recent(const char *root, enum record_type type, const struct event_scan *scan)
{
	event_log_scan_rotated(BELOW(root, layouts[type].spare), scan);
	if (type == RECORD_EVENT)
		event_log_scan(root, scan);
	else
		live_scan_spans(root, scan);
}

static void
scan_all(const char *root, enum record_type type, const struct event_scan *scan)
{
	AUTO(days) days = list_days(root, type);

	FOR_EACH_IN (day, &days) {
		AUTO_FREE char *path = day_path(root, type, day->begin);

		if (day->begin + DAY_MS > scan->since && day->begin < scan->until)
			event_log_scan_file(path, scan);
	}
	scan_recent(root, type, scan);
}

void
records_read_all(const char *root, struct timeline *timeline)
{
	scan_all(root, RECORD_EVENT,
	    &(struct event_scan){0, INT64_MAX, timeline_add, timeline});
	scan_all(root, RECORD_SPAN,
	    &(struct event_scan){0, INT64_MAX, timeline_add_span, timeline});
}

/*
 * Returns the start of the first day that does not fit in the page, or INT64_MAX if all
 * days fit.
 */
static int64_t
find_page_end(const char *root, enum record_type type, int64_t since)
{
	AUTO(days) days = list_days(root, type);
	size_t total = 0;

	FOR_EACH_IN (day, &days) {
		if (day->begin + DAY_MS <= since)
			continue;
		if (total && total + day->bytes > PAGE_BYTES)
			return day->begin;
		total += day->bytes;
	}
	return INT64_MAX;
}

json_t *
records_read_page(const char *root, enum record_type type, int64_t since)
{
	json_auto_t *all = json_array(), *known = json_object();
	const struct event_scan scan = {
	    since, find_page_end(root, type, since), add_to_array, all};
	json_t *events = json_array(),
	       *page = json_pack("{s:o}", layouts[type].member, events);

	scan_all(root, type, &scan);
	FOR_EACH_ITEM (event, all)
		if (records_remember(known, event))
			json_array_append(events, event);
	if (scan.until < INT64_MAX)
		member_set_integer(page, "next_ms", scan.until);
	return page;
}

/*
 * Returns a checksum of a file that does not depend on the order of its lines, because
 * each node receives the records in another order.
 */
static uint64_t
sum_lines(const char *path)
{
	AUTO(text) content = {0};
	uint64_t sum = 0;

	file_read(path, FILE_LIMIT, &content);
	for (size_t begin = 0; begin < content.length;) {
		struct text line = {.data = content.data + begin};

		line.length = strcspn(line.data, "\n");
		sum += text_sum(&line, TEXT_SUM_START);
		begin += line.length + 1;
	}
	return sum;
}

json_t *
records_list_days(const char *root, enum record_type type)
{
	AUTO(days) days = list_days(root, type);
	json_t *list = json_array();

	FOR_EACH_IN (day, &days) {
		AUTO_FREE char *path = day_path(root, type, day->begin);

		json_array_append_new(list,
		    json_pack("{s:I, s:o}", "since_ms", (json_int_t)day->begin, "sum",
			json_sprintf("%llx", (unsigned long long)sum_lines(path))));
	}
	return list;
}

json_t *
records_read_index(const char *root, enum record_type type)
{
	json_t *recent = json_array();

	scan_recent(
	    root, type, &(struct event_scan){0, INT64_MAX, add_to_array, recent});
	return json_pack("{s:o, s:o}", layouts[type].member, recent, "days",
	    records_list_days(root, type));
}

char *
records_page_path(enum record_type type, int64_t since)
{
	return format_string("%s?since=%lld", layouts[type].route, (long long)since);
}

json_t *
records_of_page(const json_t *page, enum record_type type)
{
	json_t *records = member(page, layouts[type].member);

	return json_is_array(records) ? records : NULL;
}
