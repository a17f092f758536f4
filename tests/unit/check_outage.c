/*
 * When a node finds that nobody was served, and for how long.
 */
#include "unit.h"
#include "watch/outage.h"

static struct outage outage;
static struct outage_facts facts;
static clock_ms_t length;

/* Until then the leader confirms itself, and another node advertises, as told. */
static unsigned
run_until(clock_ms_t end, bool leader_answers, bool holder_advertises)
{
	unsigned causes = 0;

	while (facts.now < end) {
		facts.now += 250;
		if (leader_answers)
			facts.data_until = facts.now + 1000;
		if (holder_advertises)
			facts.holder_until = facts.now + 250;
		if (!causes)
			causes = outage_judge(&outage, &facts, &length);
	}
	return causes;
}

static void
begin(void)
{
	outage = (struct outage){0};
	facts = (struct outage_facts){.has_data = true, .has_server = true};
	ck_assert_uint_eq(run_until(10000, true, true), 0);
}

START_TEST(the_holder_is_lost)
{
	/* Nothing wakes the watcher before keepalived takes over. */
	facts.now = 13000;
	facts.is_active = true;
	ck_assert_uint_eq(run_until(20000, true, false), OUTAGE_NO_HOLDER);
	ck_assert_int_eq(length, 3000);
	ck_assert_uint_eq(run_until(30000, true, false), 0);
}
END_TEST

START_TEST(the_holder_was_the_leader)
{
	run_until(12000, false, false);
	facts.is_active = true;
	ck_assert_uint_eq(run_until(13000, false, false), 0);
	facts.has_data = false;
	ck_assert_uint_eq(run_until(18000, false, false), 0);
	facts.has_data = true;
	ck_assert_uint_eq(
	    run_until(20000, true, false), OUTAGE_NO_HOLDER | OUTAGE_NO_LEADER);
	ck_assert_int_eq(length, 8000);
}
END_TEST

START_TEST(a_quick_takeover_does_not_hide_the_election)
{
	run_until(10500, false, false);
	facts.is_active = true;
	ck_assert_uint_eq(run_until(13000, false, false), 0);
	facts.has_data = false;
	run_until(18000, false, false);
	facts.has_data = true;
	ck_assert(run_until(20000, true, false) & OUTAGE_NO_LEADER);
	ck_assert_int_ge(length, 7000);
}
END_TEST

START_TEST(a_handover_is_none)
{
	facts.is_active = true;
	ck_assert_uint_eq(run_until(20000, true, false), 0);
}
END_TEST

START_TEST(a_watcher_that_was_stopped_saw_none)
{
	facts.is_active = true;
	run_until(20000, true, false);
	facts.now += 60000;
	ck_assert_uint_eq(run_until(90000, true, false), 0);
}
END_TEST

START_TEST(every_proxy_notices)
{
	facts.is_active = _i;
	facts.has_server = false;
	run_until(15000, true, !_i);
	facts.has_server = true;
	ck_assert_uint_eq(run_until(20000, true, !_i), OUTAGE_NO_SERVER);
}
END_TEST

START_TEST(the_first_start_ends_none)
{
	outage = (struct outage){.causes = OUTAGE_DOWN};
	facts.holder_until = 0;
	run_until(20000, false, false);
	facts.is_active = true;
	ck_assert_uint_eq(run_until(30000, true, false), 0);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("outage");
	TCase *cases = tcase_create("all");

	tcase_add_checked_fixture(cases, begin, NULL);
	tcase_add_test(cases, the_holder_is_lost);
	tcase_add_test(cases, the_holder_was_the_leader);
	tcase_add_test(cases, a_quick_takeover_does_not_hide_the_election);
	tcase_add_test(cases, a_handover_is_none);
	tcase_add_test(cases, a_watcher_that_was_stopped_saw_none);
	tcase_add_loop_test(cases, every_proxy_notices, 0, 2);
	tcase_add_test(cases, the_first_start_ends_none);
	suite_add_tcase(suite, cases);
	return suite;
}
