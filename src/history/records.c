#include "history/records.h"

#include <dirent.h>
#include <sys/param.h>
#include <time.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"
#include "history/event_words.h"

#define SPARE EVENT_RUNTIME_DIRECTORY "/copies"

#define NAME_FORMAT "%Y-%m-%d"
#define LINE_LIMIT  2048
/* The check parses a page while its other clients wait. */
#define PAGE_BYTES (256 << 10)

struct day {
	int64_t begin;
	size_t bytes;
};

/* The oldest first. */
struct days {
	struct day *at;
	size_t count;
};

static void
days_free(struct days *days)
{
	free(days->at);
}

/* Allocated. */
static char *
day_path(const char *root, int64_t begin)
{
	time_t second = begin / 1000;
	char name[32] = "";
	struct tm utc;

	if (gmtime_r(&second, &utc))
		strftime(name, sizeof(name), NAME_FORMAT, &utc);
	return format_string("%s" RECORDS_DIRECTORY "/%s", root, name);
}

static size_t
size_of(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 ? (size_t)status.st_size : 0;
}

static struct days
list_days(const char *root)
{
	struct dirent **entries = NULL;
	int count = scandir(BELOW(root, RECORDS_DIRECTORY), &entries, NULL, alphasort);
	struct days days = {.at = allocate((size_t)MAX(count, 1) * sizeof(*days.at))};

	for (int i = 0; i < count; i++) {
		const char *name = entries[i]->d_name;
		struct tm utc = {0};
		const char *rest = strptime(name, NAME_FORMAT, &utc);

		if (rest && !*rest)
			days.at[days.count++] = (struct day){
			    timegm(&utc) * INT64_C(1000),
			    size_of(PATH("%s" RECORDS_DIRECTORY "/%s", root, name))};
		free(entries[i]);
	}
	free(entries);
	return days;
}

/* Adds the event to a set, an object. Returns whether it is new there. */
static bool
remember(json_t *known, const json_t *event)
{
	AUTO_FREE char *key = format_string("%lld %s %s %s",
	    member_integer(event, "time_ms"), member_string(event, "observer"),
	    member_string(event, "kind"), member_string(event, "node"));

	return !json_object_get(known, key) &&
	       json_object_set_new(known, key, json_true()) == 0;
}

static void
add_to_set(json_t *event, void *known)
{
	remember(known, event);
}

static void
add_to_array(json_t *event, void *events)
{
	json_array_append(events, event);
}

/* Appends those that are not known as lines, while `used` bytes and they fit a day. */
static void
add_new_lines(struct text *lines, const json_t *events, json_t *known, size_t used)
{
	FOR_EACH_ITEM (event, events) {
		enum event_kind kind = event_words_find_kind(event);
		size_t room = kind >= EVENT_OUTAGE && kind != EVENT_OTHER
				  ? RECORDS_DAY_LIMIT
				  : RECORDS_DAY_LIMIT / 4 * 3;
		AUTO(text) line = {0};

		if (!remember(known, event))
			continue;
		members_print(&line, event, JSON_COMPACT);
		if (line.length <= LINE_LIMIT &&
		    used + lines->length + line.length <= room)
			text_add(lines, &line);
	}
}

static bool
add_to_day(const char *root, const json_t *events)
{
	int64_t begin =
	    member_integer(json_array_get(events, 0), "time_ms") / DAY_MS * DAY_MS;
	AUTO_FREE char *path = day_path(root, begin);
	json_auto_t *known = json_object(), *in_memory = NULL;
	struct event_scan scan = {0, INT64_MAX, add_to_set, known};
	AUTO(text) lines = {0};

	event_log_scan_file(path, &scan);
	in_memory = json_copy(known);
	add_new_lines(&lines, events, known, size_of(path));
	if (!lines.length || event_log_write(path, &lines) == 0)
		return lines.length > 0;
	if (begin + 2 * DAY_MS < clock_wall())
		return false;
	scan.context = in_memory;
	event_log_scan_rotated(BELOW(root, SPARE), &scan);
	text_clear(&lines);
	add_new_lines(&lines, events, in_memory, 0);
	return lines.length && event_log_append(BELOW(root, SPARE), &lines) == 0;
}

static void
prune(const char *root)
{
	AUTO(days) days = list_days(root);
	size_t total = 0;

	for (size_t i = days.count; i-- > 0;) {
		AUTO_FREE char *path = day_path(root, days.at[i].begin);

		/* A small file takes a whole block. */
		total += MAX(days.at[i].bytes, 4096);
		if (total > RECORDS_LIMIT)
			file_remove(path);
	}
}

bool
records_add(const char *root, const json_t *events)
{
	/* Days of the future would never be the oldest. */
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
	json_object_foreach (by_day, number, of_day)
		has_news |= add_to_day(root, of_day);
	if (has_news)
		prune(root);
	return has_news;
}

bool
records_add_own(const char *root, int64_t since)
{
	json_auto_t *events = json_array();
	struct event_scan scan = {since, INT64_MAX, add_to_array, events};

	event_log_scan(root, &scan);
	scan.since = 0;
	event_log_scan_rotated(BELOW(root, SPARE), &scan);
	return records_add(root, events);
}

void
records_scan(const char *root, const struct event_scan *scan)
{
	AUTO(days) days = list_days(root);

	FOR_EACH_IN (day, &days) {
		AUTO_FREE char *path = day_path(root, day->begin);

		if (day->begin + DAY_MS > scan->since && day->begin < scan->until)
			event_log_scan_file(path, scan);
	}
	event_log_scan_rotated(BELOW(root, SPARE), scan);
	event_log_scan(root, scan);
}

/* Where the first day begins that the page has no room for; INT64_MAX: there is none.
 */
static int64_t
find_page_end(const char *root, int64_t since)
{
	AUTO(days) days = list_days(root);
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
records_read_page(const char *root, int64_t since)
{
	json_auto_t *all = json_array(), *known = json_object();
	const struct event_scan scan = {
	    since, find_page_end(root, since), add_to_array, all};
	json_t *events = json_array(), *page = json_pack("{s:o}", "events", events);

	records_scan(root, &scan);
	FOR_EACH_ITEM (event, all)
		if (remember(known, event))
			json_array_append(events, event);
	if (scan.until < INT64_MAX)
		member_set_integer(page, "next_ms", scan.until);
	return page;
}
