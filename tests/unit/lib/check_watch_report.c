/*
 * The watcher's file: what it becomes at /status, and how old it may be.
 */
#include <time.h>

#include "host/watch_report.h"
#include "scratch.h"
#include "test_clock.h"
#include "unit.h"

static json_t *report;

static void
end(void)
{
	json_decref(report);
	report = NULL;
}

/* `updated`: seconds ago. `rest` begins with a comma, or is empty. */
static void
read_report(int version, int updated, const char *rest)
{
	char *text = format_string("{\"version\":%d,\"updated\":%lld%s}", version,
	    (long long)time(NULL) - updated, rest);

	scratch_put("run/cmonha-ui/watch.json", text, 0644);
	free(text);
	end();
	report = watch_report_read(scratch);
}

static void
expect(const char *wanted)
{
	json_t *expected = json_loads(wanted, 0, NULL);
	char *found = json_dumps(report, JSON_COMPACT);

	ck_assert_ptr_nonnull(expected);
	ck_assert_msg(json_equal(report, expected), "%s", found);
	json_decref(expected);
	free(found);
}

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, end);
	tcase_add_checked_fixture(tcase, test_clock_hold_date, NULL);
}

TEST(current)
{
	char *rest = format_string(",\"vrrp\":{\"state\":\"master\",\"since\":%lld},"
				   "\"haproxy\":{\"answers\":true},\"pid\":77",
	    (long long)time(NULL) + 3600);

	read_report(2, 2,
	    ",\"vrrp\":{\"state\":\"master\",\"since\":null},"
	    "\"haproxy\":{\"answers\":true},\"pid\":77");
	expect("{\"watch\":\"current\",\"vrrp\":{\"state\":\"master\",\"since\":null,"
	       "\"since_ms\":null},\"haproxy\":{\"answers\":true},\"pid\":77}");
	/* The clock was set back. */
	read_report(2, 2, rest);
	ck_assert(
	    json_is_null(json_object_get(json_object_get(report, "vrrp"), "since_ms")));
	free(rest);
}

static void
expect_unknown(const char *why, int pid)
{
	char *wanted = format_string(
	    "{\"watch\":\"%s\",\"vrrp\":{\"state\":\"unknown\",\"since\":null,"
	    "\"since_ms\":null},\"haproxy\":null,\"installed\":{\"haproxy\":null,"
	    "\"keepalived\":null},\"problems\":[],\"pid\":%d}",
	    why, pid);

	expect(wanted);
	free(wanted);
}

/* Nothing is known then but, of an old one, who wrote it. */
TEST(not_current)
{
	report = watch_report_read(scratch);
	expect_unknown("absent", 0);
	read_report(1, 0, ",\"pid\":77");
	expect_unknown("absent", 0);
	read_report(2, 60, ",\"pid\":77");
	expect_unknown("stale", 77);
	read_report(2, -60, ",\"pid\":77");
	expect_unknown("stale", 77);
	scratch_put("run/cmonha-ui/watch.json", "{\"version\":2", 0644);
	end();
	report = watch_report_read(scratch);
	expect_unknown("absent", 0);
}
