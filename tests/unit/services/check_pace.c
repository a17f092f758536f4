/* How often cc3 connects to the holder cc1, whose firewall this test plays. */
#include "measurement/pace.h"

#include "unit.h"

#define TURN_MS 3000
#define MINUTE  20 /* turns */
#define HOUR    (60 * MINUTE)

enum { CC1, CC2, CC3, COUNT };
enum port { CLOSED, OPEN };

static struct pace pace;
static struct node_report reports[COUNT] = {[CC1].holds = true};
static clock_ms_t now = 1000000;
static bool is_kept;

/* Returns the number of attempts to connect. A kept connection passes any firewall. */
static int
run(int turns, enum port port)
{
	int attempts = 0;

	for (; turns > 0; turns--, now += TURN_MS) {
		enum pace_step step = pace_choose(&pace, reports, COUNT, now);
		bool connects = is_kept || port == OPEN;

		if (step == PACE_SKIP)
			continue;
		attempts += !is_kept;
		is_kept = connects && step == PACE_KEEP;
		pace_note(&pace, connects, now);
	}
	return attempts;
}

static void
close_for_a_minute(void)
{
	run(MINUTE, CLOSED);
	run(MINUTE, OPEN);
}

TEST(an_outage_is_measured_at_every_turn)
{
	reports[CC1].span.result = SPAN_PASSED_LOCALLY;
	ck_assert_int_eq(run(MINUTE, OPEN), MINUTE);
	ck_assert_int_eq(run(HOUR, CLOSED), HOUR);
}

TEST_EACH(a_node_pauses_if_its_result_changes_nothing, 2)
{
	if (_i)
		reports[CC1].has_defect = true;
	else
		reports[CC2].span.result = SPAN_PASSED;
	ck_assert_int_eq(run(10, CLOSED), 10);
	ck_assert_int_eq(run(3 * MINUTE, CLOSED), 5);
}

TEST_EACH(the_end_of_the_defect_is_worth_one_attempt, 2)
{
	reports[CC1].has_defect = true;
	ck_assert_int_eq(run(12, CLOSED), 10);
	reports[CC1].has_defect = false;
	ck_assert_int_eq(run(1, _i ? OPEN : CLOSED), 1);
	ck_assert_int_eq(run(5, OPEN), _i ? 4 : 0);
}

/* There is then no holder, another one, or a second one. */
TEST_EACH(a_move_ends_the_pause, 3)
{
	reports[CC2].span.result = SPAN_PASSED;
	ck_assert_int_eq(run(12, CLOSED), 10);
	reports[CC1].holds = _i == 2;
	reports[CC2].holds = _i > 0;
	ck_assert_int_eq(run(12, CLOSED), _i == 1 ? 10 : 12);
}

TEST(a_repair_is_no_limit)
{
	for (int i = 0; i < 2; i++) {
		close_for_a_minute();
		ck_assert_int_eq(run(HOUR, OPEN), HOUR);
	}
}

TEST(a_port_that_opens_twice_is_spared_for_a_day)
{
	close_for_a_minute();
	close_for_a_minute();
	ck_assert_int_eq(run(23 * HOUR, OPEN), 2300);
	run(HOUR, OPEN);
	ck_assert_int_eq(run(MINUTE, OPEN), MINUTE);
}

TEST_EACH(a_token_bucket_is_a_limit_and_packet_loss_is_none, 2)
{
	for (int i = 0; i < 30; i++) {
		run(1, CLOSED);
		run(_i ? 2 : MINUTE, OPEN);
	}
	ck_assert_int_eq(run(3 * MINUTE, OPEN), _i ? 5 : 3 * MINUTE);
}
