/*
 * When a controller that says leader is believed. Times are milliseconds on a clock of
 * the test's own; the round that is judged begins at 0.
 */
#include "clustercontrol/timing.h"
#include "role/quorum.h"
#include "unit.h"

#define DEADLINE   750
#define PEERS_MAX  4
#define EVENTS_MAX 4

enum kind { END, PING, REPLY, ACKNOWLEDGE, FAIL, LIST };

/* What has happened with a peer, in its order. */
struct event {
	enum kind kind;
	clock_ms_t asked, at;
	enum role role;
	enum reason reason;
};

/* clang-format off */
#define PINGED(when)        {PING, .at = (when)}
#define FOLLOWS(from, to)   {REPLY, from, to, ROLE_FOLLOWER, REASON_FOLLOWER}
#define CLAIMS(from, to)    {REPLY, from, to, ROLE_LEADER, REASON_LEADER}
#define ROLELESS(from, to)  {REPLY, from, to, ROLE_UNKNOWN, REASON_NO_STATUS}
#define ACKNOWLEDGED(when)  {ACKNOWLEDGE, .at = (when)}
#define LISTED(when, told)  {LIST, when, told, ROLE_LEADER, REASON_LEADER}
#define REFUSED             {FAIL, .reason = REASON_REFUSED}
#define TIMED_OUT           {FAIL, .reason = REASON_TIME_OUT}

#define WAIT REASONS

static const struct row {
	const char *what;
	size_t count;
	struct event peers[PEERS_MAX][EVENTS_MAX];
	clock_ms_t now;
	enum reason expected; /* or WAIT */
	clock_ms_t moment;    /* judge_at, or expires; 0: not checked */
	clock_ms_t claimed_at, claim_since;
	bool not_required;
} cases[] = {
#define ROW(words, number, ...) {.what = (words), .count = (number), .peers = __VA_ARGS__}
#define AT(when, reason, time)  .now = (when), .expected = (reason), .moment = (time)
    ROW("alone", 0, {{{END}}}, AT(1, REASON_LEADER, INT64_MAX)),
    ROW("no answer yet", 2, {{PINGED(0)}, {PINGED(0)}}, AT(1, WAIT, 100)),
    ROW("still no answer", 2, {{PINGED(0)}, {PINGED(0)}}, AT(101, WAIT, 500)),
    ROW("never heard", 2, {{PINGED(0)}, {PINGED(0)}}, AT(500, REASON_NO_QUORUM, 0)),
    ROW("heard, but no first reply", 1, {{PINGED(0), ACKNOWLEDGED(1)}},
	AT(500, WAIT, DEADLINE)),
    ROW("nor at the deadline", 1, {{PINGED(0), ACKNOWLEDGED(1)}},
	AT(DEADLINE, REASON_NO_QUORUM, 0)),

    ROW("all answered", 2, {{FOLLOWS(0, 5)}, {FOLLOWS(0, 7)}},
	AT(7, REASON_LEADER, 1007)),
    ROW("a reply needs no role", 1, {{ROLELESS(0, 5)}}, AT(5, REASON_LEADER, 1005)),
    ROW("one in its grace", 2, {{FOLLOWS(0, 5)}, {PINGED(0)}}, AT(5, WAIT, 100)),
    ROW("its grace is over", 2, {{FOLLOWS(0, 5)}, {PINGED(0)}},
	AT(100, REASON_LEADER, 1005)),
    ROW("one refused", 2, {{FOLLOWS(0, 5)}, {FOLLOWS(-200, -199), REFUSED}},
	AT(5, REASON_LEADER, 1005)),
    ROW("one long silent", 2,
	{{FOLLOWS(0, 5)}, {FOLLOWS(-9000, -9000), PINGED(-8800)}},
	AT(5, REASON_LEADER, 1005)),
    ROW("one hangs", 2, {{FOLLOWS(0, 5)}, {TIMED_OUT, PINGED(0), ACKNOWLEDGED(1)}},
	AT(5, REASON_LEADER, 1005)),

    /* Another controller says leader. */
    ROW("two leaders", 2, {{FOLLOWS(0, 5)}, {CLAIMS(0, 6)}},
	AT(6, REASON_TWO_LEADERS, 0)),
    ROW("the third silent", 2, {{PINGED(0)}, {CLAIMS(0, 6)}},
	AT(6, REASON_TWO_LEADERS, 0)),
    ROW("no majority", 4, {{CLAIMS(0, 6)}, {REFUSED}, {REFUSED}, {REFUSED}},
	AT(6, REASON_TWO_LEADERS, 0)),
    ROW("none required", 1, {{CLAIMS(0, 6)}},
	AT(6, REASON_TWO_LEADERS, 0), .not_required = true),
    ROW("a former leader is no second one", 2,
	{{CLAIMS(-500, -499), CLAIMS(-200, -199), PINGED(0)}, {FOLLOWS(0, 5)}},
	AT(100, REASON_LEADER, 1005)),
    ROW("nor is its late last word", 1, {{CLAIMS(-6000, -1)}},
	AT(0, REASON_LEADER, 999), .claim_since = -7000),
    ROW("but it is if it repeats that", 1,
	{{CLAIMS(-12100, -6100), CLAIMS(-6000, -1)}},
	AT(0, REASON_TWO_LEADERS, 0), .claim_since = -13000),
    ROW("also while its next reply is due", 1,
	{{CLAIMS(-17000, -11000), CLAIMS(-11000, -5000),
	    PINGED(-5000), ACKNOWLEDGED(0)}},
	AT(0, REASON_TWO_LEADERS, 0), .claim_since = -18000),
    ROW("not if a fast one hangs since", 2,
	{{CLAIMS(-1500, -1500), CLAIMS(-1200, -1200),
	    PINGED(-900), ACKNOWLEDGED(0)}, {FOLLOWS(0, 0)}},
	AT(0, REASON_LEADER, 0), .claim_since = -9000),
    ROW("a newer claim ends a slow one", 2, {{CLAIMS(0, 1)}, {FOLLOWS(0, 1)}},
	AT(1, REASON_SUPERSEDED, 0), .claimed_at = -3000, .claim_since = -9000),
    ROW("for good", 2, {{CLAIMS(-900, -899), REFUSED}, {FOLLOWS(0, 1)}},
	AT(1, REASON_SUPERSEDED, 0), .claimed_at = -3000, .claim_since = -9000),
    ROW("a claim is not repeated if the peer has followed in between", 1,
	{{CLAIMS(-900, -900), FOLLOWS(-600, -600), CLAIMS(-300, -300)}},
	AT(0, REASON_LEADER, 0), .claim_since = -9000),
    ROW("nor after a long pause", 1, {{CLAIMS(-20000, -20000), CLAIMS(-300, -300)}},
	AT(0, REASON_LEADER, 0), .claim_since = -30000),

    /* Another node's s9s lists that node as the leader. */
    ROW("two lists in a row show a second leader", 1,
	{{LISTED(-3000, -1500), LISTED(-500, -400), ROLELESS(-1, -1)}},
	AT(0, REASON_TWO_LEADERS, 0), .claim_since = -9000),
    ROW("a role in the ping overrules the lists", 1,
	{{LISTED(-3000, -1500), LISTED(-500, -400), FOLLOWS(-1, -1)}},
	AT(0, REASON_LEADER, 0), .claim_since = -9000),
    ROW("the claim ends when the node is no longer listed", 1,
	{{LISTED(-3000, -1500), LISTED(-500, -400), ROLELESS(-1, -1), LISTED(NEVER, 0)}},
	AT(0, REASON_LEADER, 0), .claim_since = -9000),
    ROW("a list that is reported twice counts once", 1,
	{{LISTED(-2000, -1500), LISTED(-1990, -400), ROLELESS(-1, -1)}},
	AT(0, REASON_LEADER, 0), .claim_since = -9000),
    ROW("a list that has expired does not count", 1,
	{{LISTED(-8000, -8000), LISTED(-500, -400), ROLELESS(-1, -1)}},
	AT(0, REASON_LEADER, 0), .claim_since = -9000),

    /* One lost packet is not a lost quorum. */
    ROW("remembered, in its grace", 1, {{FOLLOWS(-640, -640), PINGED(0)}},
	AT(50, WAIT, 100)),
    ROW("remembered", 2,
	{{FOLLOWS(-640, -640), PINGED(0)}, {FOLLOWS(-700, -700), PINGED(0)}},
	AT(100, REASON_LEADER, 360)),
    ROW("the memory has ended", 2, {{FOLLOWS(-999, -999), PINGED(-750)}, {REFUSED}},
	AT(1, REASON_NO_QUORUM, 0)),
    ROW("isolated, asked for too short a time", 1,
	{{FOLLOWS(-1000, -1000), PINGED(-400)}},
	AT(0, WAIT, 100)),
    ROW("isolated, asked long enough", 1, {{FOLLOWS(-1000, -1000), PINGED(-400)}},
	AT(100, REASON_NO_QUORUM, 0)),
    ROW("no ping for a minute", 1,
	{{FOLLOWS(-60000, -60000), PINGED(0), ACKNOWLEDGED(1)}},
	AT(200, WAIT, 0)),

    /* Slow is not dead. */
    ROW("it has taken almost 10 s", 1,
	{{FOLLOWS(-10600, -10600), PINGED(-9990), ACKNOWLEDGED(-300)}},
	AT(0, REASON_LEADER, 200)),
    ROW("its host has fallen silent meanwhile", 1,
	{{FOLLOWS(-5000, -5000), PINGED(-4400), ACKNOWLEDGED(-1250)}},
	AT(0, REASON_NO_QUORUM, 0)),
    ROW("it hangs, and is not waited for", 1,
	{{FOLLOWS(-11000, -11000), TIMED_OUT, PINGED(0), ACKNOWLEDGED(0)}},
	AT(0, REASON_NO_QUORUM, 0)),

    /* Refused counts at once, whatever is remembered. */
    ROW("both refused", 2, {{FOLLOWS(-1, -1), REFUSED}, {FOLLOWS(-1, -1), REFUSED}},
	AT(0, REASON_NO_QUORUM, 0)),
    ROW("one refused, one not yet", 2, {{REFUSED}, {PINGED(0)}}, AT(0, WAIT, 100)),
    ROW("refused before, asked again", 2, {{REFUSED, PINGED(0)}, {REFUSED}},
	AT(0, WAIT, 0)),

    /* Majorities of other sizes. */
    ROW("two nodes", 1, {{FOLLOWS(0, 3)}}, AT(3, REASON_LEADER, 1003)),
    ROW("two nodes, other refused", 1, {{REFUSED}}, AT(3, REASON_NO_QUORUM, 0)),
    ROW("two nodes, no majority required", 1, {{REFUSED}},
	AT(3, REASON_LEADER, INT64_MAX), .not_required = true),
    ROW("four nodes need two others", 3, {{FOLLOWS(0, 3)}, {REFUSED}, {REFUSED}},
	AT(3, REASON_NO_QUORUM, 0)),
    ROW("four nodes have two others", 3, {{FOLLOWS(0, 3)}, {FOLLOWS(0, 4)}, {REFUSED}},
	AT(4, REASON_LEADER, 1003)),
    ROW("five nodes: the second freshest is what lasts", 4,
	{{FOLLOWS(0, 5)}, {FOLLOWS(-100, -100)}, {FOLLOWS(-300, -300)}, {REFUSED}},
	AT(10, REASON_LEADER, 900)),
    ROW("five nodes: three refused", 4,
	{{FOLLOWS(0, 5)}, {REFUSED}, {REFUSED}, {REFUSED}},
	AT(5, REASON_NO_QUORUM, 0)),
};
/* clang-format on */

static void
replay(const struct event *events, struct peer_state *peer)
{
	peer_state_init(peer);
	FOR_EACH (event, events, EVENTS_MAX) {
		struct reply reply = {.role = event->role, .reason = event->reason};

		if (event->kind == PING)
			quorum_note_ping(peer, event->at);
		else if (event->kind == REPLY)
			quorum_note_reply(
			    peer, &reply, event->asked, event->at, PEER_FRESH_MS);
		else if (event->kind == ACKNOWLEDGE)
			peer->heard_until = event->at + ACKNOWLEDGED_MS;
		else if (event->kind == FAIL)
			quorum_note_failure(peer, event->reason);
		else if (event->kind == LIST)
			quorum_note_s9s_result(peer, event->asked, event->at);
	}
}

static struct quorum_result
judge_case(const struct row *row, clock_ms_t now)
{
	struct peer_state peers[PEERS_MAX];
	struct quorum_input input = {
	    .peers = peers,
	    .count = row->count,
	    .required = !row->not_required,
	    .claimed_at = row->claimed_at,
	    .claim_since = row->claim_since,
	    .deadline = DEADLINE,
	};

	for (size_t i = 0; i < row->count; i++)
		replay(row->peers[i], &peers[i]);
	return quorum_judge(&input, now);
}

TEST_EACH(leaders_are_judged, COUNT_OF(cases))
{
	const struct row *row = &cases[_i];
	struct quorum_result result = judge_case(row, row->now);
	enum reason reason = result.wait ? WAIT : result.reason;
	clock_ms_t moment = result.wait ? result.judge_at : result.expires;

	ck_assert_msg(reason == row->expected, "%s: %s", row->what,
	    result.wait ? "wait" : reason_name(reason));
	if (row->moment)
		ck_assert_msg(
		    moment == row->moment, "%s: %lld", row->what, (long long)moment);
}

/* A caller that follows `judge_at` must not wait for ever, nor in vain. */
TEST(waiting_ends)
{
	FOR_EACH_OF (row, cases) {
		clock_ms_t now = row->now;
		struct quorum_result result;

		for (int i = 0; (result = judge_case(row, now)).wait; i++) {
			ck_assert_int_lt(i, 10);
			ck_assert_int_gt(result.judge_at, now);
			ck_assert_int_le(result.judge_at, DEADLINE);
			now = result.judge_at;
		}
	}
}

/* Between two moments given by `judge_at` the result does not change. */
TEST(time_alone_changes_nothing_unannounced)
{
	FOR_EACH_OF (row, cases) {
		struct quorum_result announced = judge_case(row, row->now);

		for (clock_ms_t now = row->now; announced.wait && now <= DEADLINE;
		     now++) {
			struct quorum_result result = judge_case(row, now);

			if (now < announced.judge_at)
				ck_assert_msg(
				    result.wait, "%s, %lld", row->what, (long long)now);
			else
				announced = result;
		}
	}
}

TEST(leader_expires_with_its_majority)
{
	FOR_EACH_OF (row, cases) {
		struct quorum_result result = judge_case(row, row->now);

		if (result.wait || result.reason != REASON_LEADER ||
		    result.expires == INT64_MAX)
			continue;
		ck_assert(
		    judge_case(row, result.expires - 1).reachable >= result.needed);
		ck_assert(judge_case(row, result.expires).reachable < result.needed);
	}
}

TEST(counts_are_reported)
{
	const struct row row = {
	    .count = 3, .peers = {{FOLLOWS(0, 1)}, {REFUSED}, {CLAIMS(0, 1)}}};
	struct quorum_result result = judge_case(&row, 2);

	ck_assert_uint_eq(result.reachable, 2);
	ck_assert_uint_eq(result.needed, 2);
	ck_assert_uint_eq(result.other_leader, 2);
}
