/* The spans that cc3 makes of its samples, while cc1 leads and has the virtual IP. */
#include "base/member.h"
#include "unit.h"
#include "witness/samples.h"

#define START 100000

static struct samples samples;
static struct node_report reports[3];
static clock_ms_t now;
static bool leader_hangs, users_connect;

/* Takes a sample in each of so many seconds. */
static void
run(int seconds, enum outcome outcome)
{
	for (; seconds > 0; seconds--, now += 1000) {
		struct sample *sample = samples_take(&samples, now, false);

		sample->outcome = outcome;
		sample->ended = reports[1].replied = now;
		reports[0].replied = leader_hangs ? reports[0].replied : now;
		reports[0].user_seen = users_connect ? now : 0;
		samples_note_reports(&samples, reports, 3, 2);
		samples_judge(&samples);
	}
}

static void
set_up(void)
{
	samples = (struct samples){0};
	reports[0] = (struct node_report){
	    .has_answered = true, .holds = true, .leads = true, .data = DATA_YES};
	reports[1] = reports[2] =
	    (struct node_report){.has_answered = true, .data = DATA_NO};
	leader_hangs = users_connect = false;
	now = START;
	run(3, OUTCOME_ANSWERED);
}

static void
tear_down(void)
{
	free(samples.ended.at);
}

static void
expect(const char *wanted)
{
	AUTO(text) found = {0};

	samples_cut(&samples);
	FOR_EACH_IN (span, &samples.ended) {
		json_auto_t *record = span_to_json(span, "cc3");

		text_add_item(&found, member_string(record, "kind"));
		text_addf(&found, " %d-%d", (int)(span->begin - START + 500) / 1000,
		    (int)(span->end - START + 500) / 1000);
	}
	ck_assert_str_eq(text_string(&found), wanted);
}

START_TEST(a_slow_leader_is_excused)
{
	leader_hangs = true;
	run(9, OUTCOME_ANSWERED);
	leader_hangs = false;
	run(1, OUTCOME_ANSWERED);
	expect("passed 0-13");
}
END_TEST

START_TEST(a_hung_leader_counts_from_its_last_reply)
{
	leader_hangs = true;
	run(6, OUTCOME_ANSWERED);
	reports[1].data = DATA_YES;
	reports[1].leads = true;
	run(1, OUTCOME_ANSWERED);
	expect("passed 0-3, failed 3-9, passed 9-10");
}
END_TEST

START_TEST(silence_is_not_excused_for_ever)
{
	leader_hangs = true;
	run(40, OUTCOME_ANSWERED);
	expect("passed 0-3, failed 3-43");
}
END_TEST

START_TEST(a_closed_port_is_an_objection)
{
	run(9, OUTCOME_NOT_CONNECTED);
	expect("passed 0-3, unreachable 3-12");
}
END_TEST

START_TEST(users_who_get_in_refute_it)
{
	users_connect = true;
	run(12, OUTCOME_NOT_CONNECTED);
	expect("passed 0-3, barred 3-15");
}
END_TEST

START_TEST(users_who_connect_do_not_refute_a_failed_request)
{
	users_connect = true;
	run(12, OUTCOME_FAILED);
	expect("passed 0-3, rejected 3-15");
}
END_TEST

START_TEST(a_node_that_hears_nobody_says_so)
{
	reports[0] = reports[1] = (struct node_report){0};
	run(4, OUTCOME_NOT_CONNECTED);
	expect("passed 0-3, isolated 3-7");
}
END_TEST

START_TEST(a_pause_is_not_vouched_for)
{
	now += 20000;
	run(1, OUTCOME_ANSWERED);
	expect("passed 0-3, passed 23-24");
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("samples");
	TCase *cases = tcase_create("all");

	tcase_add_checked_fixture(cases, set_up, tear_down);
	tcase_add_test(cases, a_slow_leader_is_excused);
	tcase_add_test(cases, a_hung_leader_counts_from_its_last_reply);
	tcase_add_test(cases, silence_is_not_excused_for_ever);
	tcase_add_test(cases, a_closed_port_is_an_objection);
	tcase_add_test(cases, users_who_get_in_refute_it);
	tcase_add_test(cases, users_who_connect_do_not_refute_a_failed_request);
	tcase_add_test(cases, a_node_that_hears_nobody_says_so);
	tcase_add_test(cases, a_pause_is_not_vouched_for);
	suite_add_tcase(suite, cases);
	return suite;
}
