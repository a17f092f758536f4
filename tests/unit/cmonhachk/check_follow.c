#include "role/follow.h"

#include "clustercontrol/timing.h"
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

/* Records this result of the ping through the port on loopback. */
static void
answered(enum reason reason, enum role role, bool is_from_cmon)
{
	struct reply reply = rpc_reply_none(reason);

	reply.role = role;
	reply.is_from_cmon = is_from_cmon;
	follow_note_reply(&follow, &reply, now);
}

TEST_CASE(follow)
{
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(reaches)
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

/* An election is no outage yet, and the first answer of a leader ends one. */
TEST(a_new_leader_is_awaited_until_all_have_pinged_it)
{
	ck_assert(!follow_awaits_leader(&follow, now));
	follow.awaited = now;
	ck_assert(follow_awaits_leader(&follow, now + 750));
	ck_assert(!follow_awaits_leader(&follow, now + 1000));
}

TEST(leaderless)
{
	ck_assert(!follow_is_leaderless(&follow, now + 60000));
	follow.asked_since = now;
	answered(REASON_FOLLOWER, ROLE_FOLLOWER, true);
	ck_assert(!follow_is_leaderless(&follow, now + 7500));
	ck_assert(follow_is_leaderless(&follow, now + 10000));
	answered(REASON_LEADER, ROLE_LEADER, true);
	ck_assert(!follow_is_leaderless(&follow, now + 10000));
}

/* A knock is enough between two pings, but not without any ping. */
TEST(knocks_stand_for_pings)
{
	follow_note_knock(&follow, true, now);
	ck_assert(!follow_reaches_leader(&follow, now));
	answered(REASON_LEADER, ROLE_LEADER, true);
	follow_note_knock(&follow, true, now + 5000);
	ck_assert(follow_reaches_leader(&follow, now + 5000));
	follow_note_knock(&follow, false, now + 5500);
	follow_note_knock(&follow, true, now + 7000);
	ck_assert(!follow_reaches_leader(&follow, now + 7000));
}

/* The peer gets a reply every half second, and is asked as often. */
static void
peer_is_served(clock_ms_t from, clock_ms_t until)
{
	for (clock_ms_t at = from; at <= until; at += FOLLOW_INTERVAL_MS)
		follow_note_peer(&follow, 1, at, at);
}

/* Only the other nodes reach the leader, so this node's users leave after a while. */
TEST(cut_off)
{
	answered(REASON_LEADER, ROLE_LEADER, true);
	peer_is_served(now + 500, now + FOLLOW_PATIENCE_MS);
	ck_assert(!follow_is_cut_off(&follow));
	peer_is_served(now + FOLLOW_PATIENCE_MS, now + FOLLOW_PATIENCE_MS + 500);
	ck_assert(follow_is_cut_off(&follow));
	now += FOLLOW_PATIENCE_MS + 600;
	answered(REASON_LEADER, ROLE_LEADER, true);
	ck_assert(!follow_is_cut_off(&follow));
}

/*
 * This node has missed 2 s of the leader, which then dies. The peer goes on saying that
 * it reaches the leader, but its last reply grows no newer.
 */
TEST(old_news_is_no_reason_to_leave)
{
	clock_ms_t death = now + 2000;

	answered(REASON_LEADER, ROLE_LEADER, true);
	peer_is_served(now + 500, death);
	for (clock_ms_t at = death; at < death + 5000; at += 100) {
		follow_note_peer(&follow, 1, death, at);
		ck_assert(!follow_is_cut_off(&follow));
	}
}

/*
 * Pings are seconds apart. What the peer got before this node missed a reply says
 * nothing about this node, which then misses 1.5 s of the leader.
 */
TEST(the_pause_between_pings_does_not_count)
{
	clock_ms_t missed = now + 3 * FOLLOW_SHARE_MS;

	answered(REASON_LEADER, ROLE_LEADER, true);
	follow_note_peer(&follow, 1, missed - 1050, missed + SLOW_MS);
	peer_is_served(missed + 1000, missed + 1500);
	ck_assert(!follow_is_cut_off(&follow));
	peer_is_served(missed + 2000, missed + FOLLOW_PATIENCE_MS);
	ck_assert(follow_is_cut_off(&follow));
}

/* It is no reason to leave that another node has found the new leader first. */
TEST(an_election_starts_the_count_again)
{
	answered(REASON_LEADER, ROLE_LEADER, true);
	peer_is_served(now + 500, now + 1000);
	follow_note_peer(&follow, 1, NEVER, now + 2000);
	peer_is_served(now + 2500, now + 4000);
	ck_assert(!follow_is_cut_off(&follow));
}
