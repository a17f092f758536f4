/*
 * The note of a drain, and which nodes could take over. The move is tested in the lab.
 */
#include "base/member.h"
#include "haproxy/requests.h"
#include "host/drain.h"
#include "reported.h"
#include "descriptors.h"
#include "scratch.h"

#define NOTE "var/lib/cmonha-ui/drain"

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
	tcase_add_checked_fixture(tcase, reported_begin, reported_end);
}

TEST(begins_and_ends)
{
	json_t *drain;

	scratch_put(NOTE, "", 0644);
	ck_assert_int_eq(
	    drain_begin(scratch, "two\nlines \x1b[2J \xff", "alice", 3600), 0);
	drain = drain_read(scratch);
	ck_assert_str_eq(member_string(drain, "reason"), "two?lines ?[2J ?");
	ck_assert_int_eq(json_integer_value(member(drain, "until")) -
			     json_integer_value(member(drain, "since")),
	    3600);
	json_decref(drain);
	ck_assert_int_eq(drain_begin(scratch, "", "alice", 0), 0);
	ck_assert(!drain_is_on(scratch));
}

static const char *const is_none_rows[] = {
    "", "{", "[]", "{\"until\": 1}", "{\"until\": \"4102444800\"}"};

TEST_EACH(is_none, COUNT_OF(is_none_rows))
{
	scratch_put(NOTE, is_none_rows[_i], 0644);
	ck_assert(!drain_is_on(scratch));
}

/* A drain of 30 days begins so many seconds from now, because the clock was set back.
 */
static const struct {
	int ahead;
	bool is_on;
} early_rows[] = {
    {3600, true}, {86400, true}, {86400 + 600, false}, {2 * 365 * 86400, false}};

TEST_EACH(is_suspended_long_before_its_beginning, COUNT_OF(early_rows))
{
	long long since = time(NULL) + early_rows[_i].ahead;
	AUTO_FREE char *note = format_string(
	    "{\"since\": %lld, \"until\": %lld}", since, since + 30LL * 86400);

	scratch_put(NOTE, note, 0644);
	ck_assert_int_eq(drain_is_on(scratch), early_rows[_i].is_on);
	scratch_expect(NOTE, note);
}

#define PROXY(vrrp, server)                                                            \
	",\"vrrp\":{\"state\":\"" vrrp "\"},\"haproxy\":{\"answers\":true,"            \
	"\"servers\":[{\"name\":\"cc1\",\"state\":\"" server "\"}]}"
#define IMPAIRED ",\"problems\":[{\"kind\":\"impaired\"}]"

static const struct {
	const char *own, *other;
	bool follows;
} successor_rows[] = {
    {PROXY("master", "up"), PROXY("backup", "up"), true},
    {PROXY("backup", "up"), PROXY("master", "up"), true},
    {PROXY("master", "up"), PROXY("fault", "up"), false},
    {PROXY("master", "up"), PROXY("stopped", "up"), false},
    {PROXY("master", "up"), PROXY("backup", "up") ",\"drain\":{}", false},
    {PROXY("master", "up"), PROXY("backup", "up") IMPAIRED, false},
    {PROXY("master", "up") IMPAIRED, PROXY("backup", "up") IMPAIRED, true},
    /* The backup reaches no web UI; during an election no node does. */
    {PROXY("master", "up"), PROXY("backup", "down"), false},
    {PROXY("master", "down"), PROXY("backup", "down"), true},
};

TEST_EACH(successor, COUNT_OF(successor_rows))
{
	reported_answer(0, true, true, successor_rows[_i].own);
	reported_silence(1, "no answer in time");
	reported_answer(2, false, false, successor_rows[_i].other);
	ck_assert_int_eq(judgement_has_successor(reported_cluster, reported_answers,
			     reported_cluster->nodes),
	    successor_rows[_i].follows);
}

TEST(outlasts_a_failed_read)
{
	scratch_put(NOTE, "{\"until\": 4102444800}", 0644);
	ck_assert(drain_is_on(scratch));
	descriptors_exhaust();
	ck_assert(drain_is_on(scratch));
	descriptors_restore();
	unlink(scratch_path(NOTE));
	ck_assert(!drain_is_on(scratch));
}

/* The drain began 10 s ago. The last request began before the clock was set back. */
static const struct {
	int age;
	bool is_awaited;
} request_rows[] = {{11, true}, {10, true}, {9, false}, {0, false}, {-7200, true}};

TEST_EACH(awaits_earlier_requests, COUNT_OF(request_rows))
{
	time_t now = time(NULL);
	AUTO_FREE char *entry =
	    format_string("0x55d0: key=%lld use=1 exp=0 conn_cur=1\n",
		(long long)now - request_rows[_i].age);

	ck_assert_int_eq(
	    requests_began_by(entry, now - 10), request_rows[_i].is_awaited);
}
