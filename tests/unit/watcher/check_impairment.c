/*
 * The rule with its real times. tests/model has it among three nodes, in every order.
 */
#include "failover/impairment.h"

#include "unit.h"

#define SUCCESSOR      (FLAG_HEALTHY | FLAG_CANDIDATE)
#define HEALTHY_HOLDER (FLAG_HEALTHY | FLAG_ACTIVE)
#define LONG           2000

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
		impairment_tick(&self, &facts, &impairment_default_times);
	return seconds;
}

#define UNTIL_WITHDRAWN() seconds_until(&self.withdraws, true)
#define UNTIL_CANDIDATE() seconds_until(&self.withdraws, false)

TEST_CASE(impairment)
{
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST(yields_after_ten_seconds)
{
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 10);
	ck_assert_str_eq(impairment_reason(&self), "it has no route to a user");
}

/* A silent peer, one with the same defect, and a drained one. */
TEST(needs_a_healthy_candidate)
{
	const uint8_t others[] = {0, FLAG_CANDIDATE, FLAG_HEALTHY};

	for (size_t i = 0; i < sizeof(others); i++) {
		peers[0] = others[i];
		ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
		ck_assert(!self.is_impaired);
	}
}

TEST(an_apply_impairs_nobody)
{
	facts.is_inconclusive = true;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	facts.is_inconclusive = false;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 10);
}

TEST(the_key_leaves_only_the_report)
{
	facts.may_yield = false;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert(self.is_impaired);
}

TEST(waits_for_other_impaired_nodes)
{
	peers[1] = FLAG_CANDIDATE;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert(impairment_flags(&self, true, false) & FLAG_WANTS_HANDOVER);
	peers[1] = 0;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 1);
}

TEST(stands_again_and_retries_ever_later)
{
	UNTIL_WITHDRAWN();
	for (int backoff = 20; backoff <= 1280; backoff *= 2) {
		facts.is_active = false;
		ck_assert_int_eq(UNTIL_CANDIDATE(), 2);
		facts.is_active = true;
		ck_assert_int_eq(UNTIL_WITHDRAWN(), backoff - 2);
	}
}

TEST(preempts_ever_later)
{
	facts.would_preempt = true;
	for (int backoff = 10; backoff <= 1280; backoff *= 2) {
		facts.defect = DEFECT_BROKEN_PATH;
		facts.is_active = true;
		facts.is_held = false;
		peers[0] = SUCCESSOR;
		ck_assert_int_eq(UNTIL_WITHDRAWN(), 10);
		facts.defect = DEFECT_NONE;
		facts.is_active = false;
		facts.is_held = true;
		peers[0] = HEALTHY_HOLDER;
		ck_assert_int_eq(UNTIL_CANDIDATE(), backoff > 640 ? 640 : backoff);
	}
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert_int_eq(self.handovers, 0);
}

/* Otherwise a crash of the holder would take longer to survive. */
TEST(the_last_backup_stays_a_candidate)
{
	facts.is_active = false;
	facts.is_held = true;
	peers[0] = HEALTHY_HOLDER;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert(self.is_impaired);
	peers[1] = SUCCESSOR;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 1);
}

TEST(an_isolated_holder_stays_and_is_muted)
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

static void
pass(int seconds)
{
	while (seconds-- > 0)
		impairment_tick(&self, &facts, &impairment_default_times);
}

static void
hand_over(void)
{
	facts.is_unconfirmed = true;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	facts.users_fail = true;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 1);
	facts.is_active = false;
	facts.is_held = true;
	peers[0] = HEALTHY_HOLDER | FLAG_NO_USER_YET;
	peers[1] = SUCCESSOR;
	ck_assert_int_eq(UNTIL_CANDIDATE(), LONG);
}

static void
hand_over_and_fail_back(void)
{
	hand_over();
	peers[0] |= FLAG_WANTS_FAILBACK;
	ck_assert_int_eq(UNTIL_CANDIDATE(), 1);
	facts.is_active = facts.has_no_user_yet = true;
	facts.is_held = false;
	peers[0] = SUCCESSOR;
}

TEST_EACH(a_defect_must_clear_after_a_failback, 2)
{
	hand_over_and_fail_back();
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	ck_assert(!(impairment_flags(&self, true, false) &
		    (FLAG_ACCEPTS_FAILBACK | FLAG_NO_USER_YET)));
	facts.defect = DEFECT_NONE;
	pass(_i ? 10 : 9);
	facts.defect = DEFECT_NO_ROUTE;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), _i ? 10 : LONG);
}

TEST_EACH(another_defect_still_moves_the_address, 2)
{
	hand_over_and_fail_back();
	pass(LONG);
	if (_i)
		facts.defect = DEFECT_UNREACHABLE;
	else
		facts.is_unconfirmed = false;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), _i ? 1 : 10);
}

TEST(the_first_user_rules_out_a_failback)
{
	hand_over();
	peers[0] = HEALTHY_HOLDER;
	pass(1);
	peers[0] |= FLAG_NO_USER_YET | FLAG_WANTS_FAILBACK;
	ck_assert_int_eq(UNTIL_CANDIDATE(), LONG);
}

TEST(a_former_holder_with_a_certain_defect_stays_withdrawn)
{
	hand_over();
	facts.is_unconfirmed = false;
	peers[0] |= FLAG_WANTS_FAILBACK;
	ck_assert_int_eq(UNTIL_CANDIDATE(), LONG);
}

TEST(a_failed_handover_ignores_no_defect)
{
	hand_over();
	peers[0] = 0;
	facts.is_held = false;
	UNTIL_CANDIDATE();
	facts.is_active = true;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 1);
}

TEST_EACH(a_return_waits_for_users_and_is_tried_once, 2)
{
	facts.defect = DEFECT_NONE;
	facts.users_fail = facts.has_no_user_yet = true;
	peers[0] = _i ? SUCCESSOR : 0;
	peers[1] = FLAG_ACCEPTS_FAILBACK | FLAG_CANDIDATE;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), _i ? 9 : 6);
	ck_assert_ptr_nonnull(strstr(impairment_reason(&self), "taken back"));
	ck_assert_int_eq(UNTIL_CANDIDATE(), 2);
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
}

TEST_EACH(nobody_withdraws_for_a_drained_former_holder, 2)
{
	facts.defect = DEFECT_NONE;
	facts.is_active = facts.users_fail = facts.has_no_user_yet = _i;
	facts.is_held = !_i;
	peers[0] = _i ? 0 : HEALTHY_HOLDER | FLAG_WANTS_FAILBACK;
	peers[1] = FLAG_ACCEPTS_FAILBACK;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), LONG);
	peers[1] |= FLAG_CANDIDATE;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 1);
}

TEST_EACH(only_a_lasting_unconfirmed_defect_is_not_urgent, 2)
{
	facts.is_unconfirmed = _i;
	ck_assert(!impairment_is_urgent(&self));
	pass(9);
	ck_assert(impairment_is_urgent(&self));
	pass(1);
	ck_assert_int_eq(impairment_is_urgent(&self), !_i);
}

TEST_EACH(a_defect_that_is_soon_confirmed_loses_no_time, 2)
{
	facts.is_unconfirmed = true;
	peers[0] = 0;
	pass(_i ? 10 : 4);
	facts.is_unconfirmed = false;
	peers[0] = SUCCESSOR;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), _i ? 10 : 6);
}

TEST(an_unconfirmed_defect_that_flickers_shortens_no_wait)
{
	facts.is_unconfirmed = true;
	pass(10);
	facts.defect = DEFECT_NONE;
	pass(1);
	facts.defect = DEFECT_NO_DATA;
	facts.is_unconfirmed = false;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 10);
}

TEST(a_failback_stays_possible_with_only_one_backup)
{
	hand_over();
	peers[1] = 0;
	ck_assert_int_eq(UNTIL_CANDIDATE(), 1);
	pass(LONG);
	ck_assert(impairment_flags(&self, false, true) & FLAG_ACCEPTS_FAILBACK);
}

TEST_EACH(a_new_defect_prevents_preempting_only_a_healthy_holder, 2)
{
	facts.is_active = false;
	facts.is_held = facts.would_preempt = true;
	peers[0] = _i ? HEALTHY_HOLDER : FLAG_ACTIVE;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), _i ? 1 : LONG);
}

/* The former holder stands again after two seconds. */
TEST(an_impaired_backup_is_the_last_to_take_a_vacant_address)
{
	facts.is_active = false;
	facts.is_held = true;
	ck_assert_int_eq(UNTIL_WITHDRAWN(), 10);
	facts.is_held = false;
	ck_assert_int_eq(UNTIL_CANDIDATE(), 4);
}

TEST(only_a_ready_backup_offers_to_take_over)
{
	ck_assert(impairment_flags(&self, false, true) & FLAG_CANDIDATE);
	ck_assert(!(impairment_flags(&self, false, false) & FLAG_CANDIDATE));
	ck_assert(!(impairment_flags(&self, true, true) & FLAG_CANDIDATE));
	UNTIL_WITHDRAWN();
	ck_assert(!(impairment_flags(&self, false, true) & FLAG_CANDIDATE));
}

TEST(recovers_after_ten_healthy_seconds)
{
	UNTIL_WITHDRAWN();
	facts.defect = DEFECT_NONE;
	ck_assert_int_eq(seconds_until(&self.is_impaired, false), 10);
}
