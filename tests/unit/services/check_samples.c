/* The spans that cc3 makes of its samples, while cc1 leads and has the virtual IP. */
#include "base/member.h"
#include "measurement/samples.h"
#include "unit.h"

#define START 100000

static const struct cluster cluster = {.node_count = 3,
    .nodes = {{.name = "cc1", .roles = NODE_CONTROLLER},
	{.name = "cc2", .roles = NODE_CONTROLLER},
	{.name = "cc3", .roles = NODE_CONTROLLER}}};
static struct samples samples;
static struct node_report reports[3];
static clock_ms_t now;
static bool leader_hangs, holds;
static int web_ui;

/* Takes a sample in each of so many seconds. */
static void
run(int seconds, enum outcome outcome)
{
	for (; seconds > 0; seconds--, now += 1000) {
		struct sample *sample = samples_take(&samples, now, holds);

		sample->outcome = outcome;
		sample->ended = reports[1].replied = now;
		reports[0].replied = leader_hangs ? reports[0].replied : now;
		sample->web_ui = web_ui;
		samples_note_reports(&samples, reports, 3, 2);
		samples_note_faults(&samples, reports, &cluster);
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
	leader_hangs = holds = false;
	web_ui = -1;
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

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, set_up, tear_down);
}

TEST(a_slow_leader_is_excused)
{
	leader_hangs = true;
	run(9, OUTCOME_ANSWERED);
	leader_hangs = false;
	run(1, OUTCOME_ANSWERED);
	expect("passed 0-13");
}

TEST(a_hung_leader_counts_from_its_last_reply)
{
	leader_hangs = true;
	run(6, OUTCOME_ANSWERED);
	reports[1].data = DATA_YES;
	reports[1].leads = true;
	run(1, OUTCOME_ANSWERED);
	expect("passed 0-3, failed 3-9, passed 9-10");
}

TEST(silence_is_not_excused_for_ever)
{
	leader_hangs = true;
	run(40, OUTCOME_ANSWERED);
	expect("passed 0-3, failed 3-43");
}

TEST(a_closed_port_is_an_objection)
{
	run(9, OUTCOME_NOT_CONNECTED);
	expect("passed 0-3, unreachable 3-12");
}

TEST(a_node_that_hears_nobody_says_so)
{
	reports[0] = reports[1] = (struct node_report){0};
	run(4, OUTCOME_NOT_CONNECTED);
	expect("passed 0-3, isolated 3-7");
}

TEST(a_survivor_counts_from_the_loss_and_while_it_has_the_address)
{
	reports[0] = reports[1] = (struct node_report){0};
	run(3, OUTCOME_NOT_CONNECTED);
	holds = true;
	run(4, OUTCOME_FAILED);
	holds = false;
	run(2, OUTCOME_NOT_CONNECTED);
	expect("passed 0-3, failed 3-10, isolated 10-12");
}

TEST(a_surviving_proxy_behind_a_load_balancer_is_a_holder)
{
	samples.is_balanced = samples.balances = true;
	reports[0] = reports[1] = (struct node_report){0};
	run(4, OUTCOME_NOT_CONNECTED);
	expect("passed 0-3, failed 3-7");
}

TEST(a_pause_is_not_vouched_for)
{
	now += 20000;
	run(1, OUTCOME_ANSWERED);
	expect("passed 0-3, passed 23-24");
}

TEST(a_failed_request_is_an_objection)
{
	run(12, OUTCOME_FAILED);
	expect("passed 0-3, rejected 3-15");
}

TEST(a_node_on_the_link_objects_after_a_restart_too)
{
	samples.has_got_through = false;
	run(3, OUTCOME_NOT_CONNECTED);
	samples.is_on_link = true;
	run(3, OUTCOME_NOT_CONNECTED);
	expect("passed 0-3, barred 3-6, unreachable 6-9");
}

TEST(the_web_ui_that_answers_must_reach_the_leader)
{
	web_ui = 1;
	reports[2].lacks_leader = true;
	run(3, OUTCOME_ANSWERED);
	reports[2].lacks_leader = false;
	reports[1].lacks_leader = true;
	run(3, OUTCOME_ANSWERED);
	expect("passed 0-6, failed 6-9");
}

TEST(a_late_answer_is_judged_by_the_last_web_ui)
{
	web_ui = 1;
	run(1, OUTCOME_ANSWERED);
	reports[1].lacks_leader = true;
	web_ui = -1;
	run(1, OUTCOME_OPEN);
	samples.ring[samples.taken - 1].outcome = OUTCOME_ANSWERED;
	samples_judge(&samples);
	expect("passed 0-4, failed 4-5");
}

TEST(a_web_ui_whose_check_is_blocked_is_taken_on_trust)
{
	web_ui = 0;
	reports[0] = (struct node_report){0};
	reports[1].holds = reports[2].lacks_leader = true;
	run(20, OUTCOME_ANSWERED);
	reports[1].has_defect = true;
	run(3, OUTCOME_ANSWERED);
	run(3, OUTCOME_FAILED);
	expect("passed 0-3, answered 3-23, doubted 23-26, rejected 26-29");
}

TEST(a_busy_check_or_an_unnamed_web_ui_hides_no_election)
{
	reports[0].data = DATA_NO;
	reports[2].has_answered = false;
	web_ui = 2;
	run(2, OUTCOME_ANSWERED);
	web_ui = -1;
	run(4, OUTCOME_ANSWERED);
	expect("passed 0-3, failed 3-9");
}

TEST(a_defect_of_the_holder_casts_doubt_only_on_a_pass)
{
	reports[0].has_defect = true;
	run(4, OUTCOME_ANSWERED);
	run(4, OUTCOME_FAILED);
	expect("passed 0-3, doubted 3-7, rejected 7-11");
}

static void
report(const char *first, const char *second, const char *third)
{
	const char *const reasons[] = {first, second, third};

	for (size_t i = 0; i < COUNT_OF(reasons); i++) {
		reports[i] = (struct node_report){0};
		if (!reasons[i])
			continue;
		reports[i] =
		    (struct node_report){.has_answered = true, .data = DATA_NO};
		snprintf(
		    reports[i].reason, sizeof(reports[i].reason), "%s", reasons[i]);
	}
}

static const struct {
	const char *first, *second, *third, *wanted;
} faults[] = {
    {"follower", "follower", "follower", ""},
    {"refused", "follower", "follower", "cmon on cc1 was stopped"},
    {"ui-down", "follower", "follower", "the web UI on cc1 was down"},
    {"wrong-pin", "follower", "follower", "cmon on cc1 was not usable (wrong-pin)"},
    {"time-out", NULL, "follower",
	"the majority was lost, since cmon on cc1 was hung, cc2 was unreachable"},
    {"no-quorum", "follower", "follower", "the majority was lost"},
    /* A pool needs no majority. */
    {"refused", "refused", "ui-down",
	"cmon on cc1 was stopped, cmon on cc2 was stopped, the web UI on cc3 was down"},
};

TEST_EACH(an_outage_keeps_its_faults, COUNT_OF(faults))
{
	report(faults[_i].first, faults[_i].second, faults[_i].third);
	run(3, OUTCOME_FAILED);
	report("follower", "follower", "follower");
	run(3, OUTCOME_FAILED);
	ck_assert_str_eq(samples.current.reason, faults[_i].wanted);
}

TEST(the_repair_is_not_taken_for_the_cause)
{
	report("time-out", "follower", "follower");
	run(5, OUTCOME_FAILED);
	report("refused", "refused", "follower");
	run(2, OUTCOME_FAILED);
	ck_assert_str_eq(samples.current.reason, "cmon on cc1 was hung");
}

TEST(a_hung_leader_is_named_before_its_check_gives_up)
{
	leader_hangs = true;
	run(5, OUTCOME_ANSWERED);
	reports[1].data = DATA_YES;
	reports[1].leads = true;
	run(1, OUTCOME_ANSWERED);
	samples_cut(&samples);
	ck_assert_str_eq(samples.ended.at[1].reason, "cmon on cc1 was hung");
}

TEST(a_stopped_follower_is_not_blamed_for_a_lost_address)
{
	snprintf(reports[1].reason, sizeof(reports[1].reason), "refused");
	run(3, OUTCOME_NOT_CONNECTED);
	ck_assert_int_ne(samples.current.causes, 0);
	ck_assert_str_eq(samples.current.reason, "");
}
