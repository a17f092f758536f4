/*
 * The files of the history: their bound, and what a loss of power leaves in them.
 */
#include "base/member.h"
#include "host/event_log.h"
#include "scratch.h"

static void
append(const char *log, int time)
{
	AUTO(text) line = {0};

	text_addf(&line, "{\"time_ms\":%d,\"kind\":\"leader\",\"node\":\"%070d\"}\n",
	    time, 0);
	ck_assert_int_eq(event_log_append(BELOW(scratch, log), &line), 0);
}

static json_int_t
time_of(const json_t *events, size_t index)
{
	return member_integer(json_array_get(events, index), "time_ms");
}

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
}

TEST(a_flood_is_bounded_and_spares_the_commands)
{
	json_auto_t *all = NULL, *latest = NULL;
	size_t count;

	append(EVENT_LOG_COMMANDS, 1);
	for (int time = 2; time <= 3000; time++)
		append(EVENT_LOG_WATCHER, time);
	all = event_log_read(scratch, SIZE_MAX);
	count = json_array_size(all);
	/* A line has a little more than 100 bytes. */
	ck_assert_uint_gt(count, EVENT_LOG_LIMIT / 120);
	ck_assert_uint_lt(count, 2 * EVENT_LOG_LIMIT / 100);
	ck_assert_int_eq(time_of(all, 0), 1);
	for (size_t i = 1; i < count; i++)
		ck_assert_int_eq(time_of(all, i), 3001 - (int)(count - i));
	latest = event_log_read(scratch, 2);
	ck_assert_uint_eq(json_array_size(latest), 2);
	ck_assert_int_eq(time_of(latest, 0), 2999);
}

TEST(a_torn_line_costs_no_other)
{
	static const char torn[] = "7\n\n{\"time_ms\":2,\"ki\0\0\0";
	json_auto_t *all = NULL;
	AUTO_CLOSE int fd = -1;

	append(EVENT_LOG_WATCHER, 1);
	fd = open(BELOW(scratch, EVENT_LOG_WATCHER), O_WRONLY | O_APPEND);
	ck_assert_int_eq(write(fd, torn, sizeof(torn)), sizeof(torn));
	append(EVENT_LOG_WATCHER, 3);
	all = event_log_read(scratch, SIZE_MAX);
	ck_assert_uint_eq(json_array_size(all), 2);
	ck_assert_int_eq(time_of(all, 1), 3);
}

TEST(events_that_the_disk_had_no_room_for_are_read)
{
	json_auto_t *latest = NULL;

	append(EVENT_LOG_WATCHER, 1);
	append(EVENT_LOG_SPARE, 2);
	append(EVENT_LOG_WATCHER, 3);
	latest = event_log_read(scratch, 2);
	ck_assert_int_eq(time_of(latest, 0), 2);
	ck_assert_int_eq(time_of(latest, 1), 3);
}
