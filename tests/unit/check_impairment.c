/*
 * The rule with its real times. tests/model has it among three nodes, in every order.
 */
#include "watch/impairment.h"

#include "unit.h"

#define SUCCESSOR    (STANDING_SOUND | STANDING_CANDIDATE)
#define SOUND_HOLDER (STANDING_SOUND | STANDING_ACTIVE)
#define LONG         2000

static struct impairment self;
static struct impairment_facts facts;
static uint8_t peers[2];

static void
begin(void)
{
	self = (struct impairment){0};
	facts = (struct impairment_facts){.defect = DEFECT_NO_ROUTE,
	    .may_yield = true,
	    .is_active = true,
	    .peers = peers,
	    .peer_count = 2};
	peers[0] = SUCCESSOR;
	peers[1] = 0;
}

/* Returns the seconds until the flag has the value, or LONG if it never does. */
static int
seconds_until(const bool *flag, bool value)
{
	int seconds = 0;

	for (; *flag != value && seconds < LONG; seconds++)
		impairment_tick(&self, &facts, &impairment_usual_times);
	return seconds;
}

#define UNTIL_WITHDRAWN() seconds_until(&self.withdraws, true)
#define UNTIL_STANDING()  seconds_until(&self.withdraws, false)

START_TEST(yields_after_ten_seconds)
{
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 10);
	ck_assert_str_eq(impairment_reason(&self), "it has lost its default route");
}
END_TEST

/* A silent peer, one with the same defect, and a drained one. */
START_TEST(needs_a_sound_candidate)
{
	const uint8_t others[] = {0, STANDING_CANDIDATE, STANDING_SOUND};

	for (size_t i = 0; i < sizeof(others); i++) {
		peers[0] = others[i];
		ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
		ck_assert(!self.is_impaired);
	}
}
END_TEST

START_TEST(an_apply_impairs_nobody)
{
	facts.is_excused = true;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	facts.is_excused = false;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 10);
}
END_TEST

START_TEST(the_key_leaves_only_the_report)
{
	facts.may_yield = false;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert(self.is_impaired);
}
END_TEST

START_TEST(waits_for_other_impaired_nodes)
{
	peers[1] = STANDING_CANDIDATE;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert(impairment_standing(&self, true, false) & STANDING_WANTS_RELIEF);
	peers[1] = 0;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 1);
}
END_TEST

START_TEST(stands_again_and_retries_ever_later)
{
	UNTIL_WITHDRAWN();
	for (int pause = 20; pause <= 1280; pause *= 2) {
		facts.is_active = false;
		ck_assert_int_eq(UNTIL_STANDING(), 2);
		facts.is_active = true;
		ck_assert_int_eq(UNTIL_WITHDRAWN(), pause - 2);
	}
}
END_TEST

START_TEST(preempts_ever_later)
{
	facts.would_preempt = true;
	for (int pause = 10; pause <= 1280; pause *= 2) {
		facts.defect = DEFECT_BROKEN_PATH;
		facts.is_active = true;
		facts.is_held = false;
		peers[0] = SUCCESSOR;
		ck_assert_int_eq(UNTIL_WITHDRAWN(), 10);
		facts.defect = DEFECT_NONE;
		facts.is_active = false;
		facts.is_held = true;
		peers[0] = SOUND_HOLDER;
		ck_assert_int_eq(UNTIL_STANDING(), pause > 640 ? 640 : pause);
	}
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert_int_eq(self.moves, 0);
}
END_TEST

/* Otherwise a crash of the holder would take longer to survive. */
START_TEST(the_last_backup_keeps_standing)
{
	facts.is_active = false;
	facts.is_held = true;
	peers[0] = SOUND_HOLDER;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert(self.is_impaired);
	peers[1] = SUCCESSOR;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 1);
}
END_TEST

START_TEST(an_isolated_holder_stays_and_is_muted)
{
	peers[0] = 0;
	facts.is_isolated = true;
	ck_assert_int_eq(seconds_until(&self.is_muted, true), LONG);
	facts.defect = DEFECT_NO_DATA;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert(self.is_muted);
	facts.is_isolated = false;
	ck_assert_int_eq(seconds_until(&self.is_muted, false), 1);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("impairment");
	TCase *cases = tcase_create("impairment");

	tcase_add_checked_fixture(cases, begin, NULL);
	tcase_add_test(cases, yields_after_ten_seconds);
	tcase_add_test(cases, needs_a_sound_candidate);
	tcase_add_test(cases, an_apply_impairs_nobody);
	tcase_add_test(cases, the_key_leaves_only_the_report);
	tcase_add_test(cases, waits_for_other_impaired_nodes);
	tcase_add_test(cases, stands_again_and_retries_ever_later);
	tcase_add_test(cases, preempts_ever_later);
	tcase_add_test(cases, the_last_backup_keeps_standing);
	tcase_add_test(cases, an_isolated_holder_stays_and_is_muted);
	suite_add_tcase(suite, cases);
	return suite;
}
