/* The events of all nodes on the disk: each once, within bounds, and in pages. */
#include "base/clock.h"
#include "events.h"
#include "history/records.h"
#include "scratch.h"

#define DAY 86400

static void
set_up(void)
{
	scratch_create();
	begin();
}

static void
tear_down(void)
{
	end();
	scratch_remove();
}

static bool
store(void)
{
	bool has_news = records_add(scratch, RECORD_EVENT, events);

	json_array_clear(events);
	return has_news;
}

/* Counts the events of all pages. Version 0.7.0 must be able to accept each page. */
static size_t
count_from(int64_t second, const char *kind, size_t *pages)
{
	size_t count = 0;

	for (int64_t since = second * 1000; since > 0; ++*pages) {
		json_auto_t *page = records_read_page(scratch, RECORD_EVENT, since);

		ck_assert_uint_lt(json_dumpb(page, NULL, 0, JSON_COMPACT), FILE_LIMIT);
		FOR_EACH_ITEM (event, member(page, "events"))
			count += member_is(event, "kind", kind);
		since = member_integer(page, "next_ms");
	}
	return count;
}

static void
flood(int day, int count)
{
	AUTO_FREE char *more = format_string("'reason':'%01900d'", 0);

	for (int i = 1; i <= count; i++)
		add(day * DAY + i, "cc1", "leader", "cc1", more);
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, set_up, tear_down);
}

TEST(the_sum_of_a_day_depends_on_its_records_and_not_on_their_order)
{
	static const int seconds[][2] = {{5, 6}, {6, 5}, {4, 7}};
	json_auto_t *lists = json_array();

	FOR_EACH_OF (pair, seconds) {
		AUTO_FREE char *root = format_string("%s/%d", scratch, (*pair)[0]);

		add(DAY + (*pair)[0], "cc1", "leader", "cc1", "");
		add(DAY + (*pair)[1], "cc1", "leader", "cc1", "");
		ck_assert(records_add(root, RECORD_EVENT, events));
		json_array_clear(events);
		json_array_append_new(lists, records_list_days(root, RECORD_EVENT));
	}
	ck_assert(json_equal(json_array_get(lists, 0), json_array_get(lists, 1)));
	ck_assert(!json_equal(json_array_get(lists, 0), json_array_get(lists, 2)));
}

TEST(each_event_is_kept_once)
{
	AUTO(text) line = {0};
	size_t pages = 0;

	for (int round = 0; round < 2; round++) {
		add(DAY + 5, "cc1", "leader", "cc1", "");
		add(DAY + 5, "cc2", "leader", "cc1", "");
		add(3 * DAY, "cc1", "leader", NULL, "");
		text_clear(&line);
		members_print(&line, json_array_get(events, 0), JSON_COMPACT);
		ck_assert(store() == (round == 0));
	}
	event_log_append(BELOW(scratch, EVENT_LOG_WATCHER), &line);
	ck_assert(!records_add_own(scratch, 0));
	ck_assert_uint_eq(count_from(1, "leader", &pages), 3);
	ck_assert_uint_eq(count_from(DAY + 6, "leader", &pages), 1);
}

TEST(strange_events_are_not_kept)
{
	json_array_append_new(events, json_integer(7));
	add(-5, "cc1", "leader", NULL, "");
	add(clock_wall() / 1000 + 2 * DAY, "cc1", "leader", NULL, "");
	add(5, "cc1", "leader", NULL, "'observer':7");
	ck_assert(!store());
}

TEST(a_flood_spares_outages_and_other_days)
{
	size_t pages = 0;

	add(DAY, "cc1", "outage", NULL, "");
	flood(2, 1000);
	add(2 * DAY + 5000, "cc1", "outage", NULL, "");
	add(3 * DAY, "cc1", "outage", NULL, "");
	ck_assert(store());
	ck_assert_uint_eq(count_from(1, "outage", &pages), 3);
	ck_assert_uint_eq(pages, 3);
	ck_assert_uint_eq(count_from(1, "overflow", &pages), 1);
	ck_assert_uint_lt(count_from(1, "leader", &pages), RECORDS_DAY_LIMIT / 1900);
}

TEST(the_oldest_days_go)
{
	size_t pages = 0;

	for (int day = 1; day <= 50; day++) {
		flood(day, 200);
		ck_assert(store());
	}
	ck_assert(!file_exists(BELOW(scratch, RECORDS_DIRECTORY "/1970-01-08")));
	ck_assert(file_exists(BELOW(scratch, RECORDS_DIRECTORY "/1970-01-10")));
	ck_assert_uint_gt(count_from(INT64_C(50) * DAY, "leader", &pages), 0);
}

/* A file in place of the directory makes every write fail. */
TEST(without_a_disk_the_latest_are_kept_in_memory)
{
	int64_t now = clock_wall() / 1000;
	size_t pages = 0;

	file_make_parents(BELOW(scratch, RECORDS_DIRECTORY));
	file_replace(BELOW(scratch, RECORDS_DIRECTORY), &(struct text){0}, 0644);
	for (int round = 0; round < 2; round++) {
		add(now, "cc2", "outage", NULL, "");
		ck_assert(store() == (round == 0));
	}
	ck_assert_uint_eq(count_from(1, "outage", &pages), 1);
	file_remove(BELOW(scratch, RECORDS_DIRECTORY));
	ck_assert(records_add_own(scratch, now * 1000 + 1));
	file_remove_tree(BELOW(scratch, HISTORY_RUNTIME_DIRECTORY));
	ck_assert_uint_eq(count_from(1, "outage", &pages), 1);
}
