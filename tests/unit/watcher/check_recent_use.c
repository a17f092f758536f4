/*
 * The last minute's use of a server, from HAProxy's totals.
 */
#include "daemon/recent_use.h"

#include "unit.h"

static struct recent_use use;

static long long
count_at(int second, int worker, int under_way, int total)
{
	const struct haproxy_server server = {
	    .backend = "b", .name = "cc1", .sessions = under_way};
	AUTO(text) report = {0};

	text_addf(&report,
	    "Name: HAProxy\nPid: %d\nb,cc1,0,0,%d,0,0,%d,,,,,,,,,,UP,,,,,,,,,,,,,,,,,,,,,\n",
	    worker, under_way, total);
	recent_use_note(&use, &report, (clock_ms_t)second * 1000);
	return recent_use_count(&use, &server);
}

static void
end(void)
{
	recent_use_free(&use);
	use = (struct recent_use){0};
}

TEST_CASE(recent_use)
{
	tcase_add_checked_fixture(tcase, NULL, end);
}

TEST(lasts_a_minute)
{
	ck_assert_int_eq(count_at(1000, 7, 0, 500), 0);
	ck_assert_int_eq(count_at(1001, 7, 0, 505), 5);
	ck_assert_int_eq(count_at(1030, 7, 0, 507), 7);
	ck_assert_int_eq(count_at(1061, 7, 0, 507), 7);
	ck_assert_int_eq(count_at(1071, 7, 0, 507), 2);
	ck_assert_int_eq(count_at(900000, 7, 0, 507), 0);
}

TEST(counts_a_long_connection_once)
{
	ck_assert_int_eq(count_at(1000, 7, 0, 0), 0);
	ck_assert_int_eq(count_at(1001, 7, 1, 1), 1);
	ck_assert_int_eq(count_at(2000, 7, 1, 1), 1);
	ck_assert_int_eq(count_at(2001, 7, 0, 1), 1);
	ck_assert_int_eq(count_at(2100, 7, 0, 1), 0);
}

TEST(outlasts_reloads_and_cleared_counters)
{
	ck_assert_int_eq(count_at(1000, 7, 0, 10), 0);
	ck_assert_int_eq(count_at(1001, 7, 0, 15), 5);
	ck_assert_int_eq(count_at(1002, 8, 0, 20), 25);
	ck_assert_int_eq(count_at(1003, 8, 0, 0), 25);
	ck_assert_int_eq(count_at(1004, 8, 0, 1), 26);
}
