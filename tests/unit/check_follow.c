#include "probe/follow.h"

#include "probe/timing.h"
#include "unit.h"

static struct config config = {.peer_count = 2};
static struct follow follow;
static clock_ms_t now;

static void
begin(void)
{
	follow_init(&follow, &config, NULL);
	now = clock_now();
}

static void
end(void)
{
	follow_clear(&follow);
}

/* The ping through the port on loopback ended so. */
static void
answered(enum reason reason, enum role role, bool is_from_cmon)
{
	struct reply reply = rpc_reply_none(reason);

	reply.role = role;
	reply.is_from_cmon = is_from_cmon;
	follow_handle_reply(&follow, &reply);
}

START_TEST(reaches)
{
	ck_assert(!follow_reaches_leader(&follow, now));
	answered(REASON_REFUSED, ROLE_UNKNOWN, false);
	ck_assert(!follow_reaches_leader(&follow, clock_now()));
	answered(REASON_FOLLOWER, ROLE_FOLLOWER, true);
	ck_assert(!follow_reaches_leader(&follow, clock_now()));
	answered(REASON_LEADER, ROLE_LEADER, true);
	ck_assert(follow_reaches_leader(&follow, clock_now()));
	ck_assert(!follow_reaches_leader(&follow, clock_now() + FOLLOW_MEMORY_MS));
}
END_TEST

/* An election is no outage yet, and the first answer of a leader ends one. */
START_TEST(a_new_leader_is_awaited_until_all_have_pinged_it)
{
	ck_assert(!follow_awaits_leader(&follow, now));
	follow.awaited = now;
	ck_assert(follow_awaits_leader(&follow, now + 750));
	ck_assert(!follow_awaits_leader(&follow, now + 1000));
}
END_TEST

START_TEST(leaderless)
{
	ck_assert(!follow_is_leaderless(&follow, now + 60000));
	follow.asked_since = now;
	answered(REASON_FOLLOWER, ROLE_FOLLOWER, true);
	ck_assert(!follow_is_leaderless(&follow, now + 7500));
	ck_assert(follow_is_leaderless(&follow, now + 10000));
	answered(REASON_LEADER, ROLE_LEADER, true);
	ck_assert(!follow_is_leaderless(&follow, now + 10000));
}
END_TEST

/* Others get there, this node does not: after a while its users leave. */
START_TEST(cut_off)
{
	follow.reached = now - 10000;
	follow.peers[1].reached = now;
	answered(REASON_NO_ANSWER, ROLE_UNKNOWN, false);
	ck_assert(!follow_is_cut_off(&follow, now));
	ck_assert(follow_is_cut_off(&follow, clock_now() + FOLLOW_PATIENCE_MS));
	answered(REASON_LEADER, ROLE_LEADER, true);
	ck_assert(!follow_is_cut_off(&follow, clock_now() + FOLLOW_PATIENCE_MS));
}
END_TEST

/* Nobody leads: the answers of the others are from before the leader's end. */
START_TEST(leader_died)
{
	follow.reached = now - FOLLOW_MEMORY_MS;
	follow.peers[0].reached = follow.peers[1].reached = now;
	answered(REASON_NO_ANSWER, ROLE_UNKNOWN, false);
	ck_assert(!follow_is_cut_off(&follow, clock_now() + FOLLOW_PATIENCE_MS));
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("follow");
	TCase *cases = tcase_create("follow");

	tcase_add_checked_fixture(cases, begin, end);
	tcase_add_test(cases, reaches);
	tcase_add_test(cases, leaderless);
	tcase_add_test(cases, a_new_leader_is_awaited_until_all_have_pinged_it);
	tcase_add_test(cases, cut_off);
	tcase_add_test(cases, leader_died);
	suite_add_tcase(suite, cases);
	return suite;
}
