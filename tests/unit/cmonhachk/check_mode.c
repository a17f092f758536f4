/*
 * Rounds against controllers that have no leader: pools, single ones, and those that
 * only look so.
 */
#include <poll.h>
#include <stdio.h>
#include <unistd.h>

#include "clustercontrol/timing.h"
#include "role/mode.h"
#include "s9s/s9s_result.h"
#include "probed.h"
#include "scratch.h"
#include "stand_in.h"
#include "test_clock.h"
#include "unit.h"

#define POOL                                                                           \
	"{\"request_status\": \"Ok\", \"pool_id\": \"p\", \"controllers_pool\": "      \
	"[{\"hostname\": \"cc1\"}, {\"hostname\": \"cc2\"}]}"

TEST_CASE(alone)
{
	tcase_add_checked_fixture(tcase, begin_alone, end_probe);
}

TEST(pool_is_named)
{
	fake_cmon_reply_json(&own, POOL);
	run_round();
	expect(ROLE_UNKNOWN, REASON_POOL);
	ck_assert_str_eq(verdict.detail, "2 controllers");
	ck_assert(!verdict.shown);
}

TEST(without_a_pool_the_ping_gives_the_reason)
{
	fake_cmon_reply_json(&own, "{\"request_status\": \"Ok\"}");
	run_round();
	expect(ROLE_UNKNOWN, REASON_NO_STATUS);
	fake_cmon_reply_status(&own, "CmonControllerMain");
	run_round();
	expect(ROLE_UNKNOWN, REASON_UNKNOWN_STATUS);
	ck_assert_str_eq(verdict.detail, "controller_status CmonControllerMain");
}

static const struct {
	const char *json;
	enum role role;
	enum reason reason;
	bool shown;
} any[] = {
    {POOL, ROLE_UNKNOWN, REASON_SERVING, true},
    {"{\"request_status\": \"Ok\"}", ROLE_UNKNOWN, REASON_SERVING, true},
    {"{\"request_status\": \"Ok\", \"controllers\": []}", ROLE_UNKNOWN, REASON_SERVING,
	true},
    {"{\"request_status\": \"AuthRequired\"}", ROLE_UNKNOWN, REASON_SERVING, true},
    {"{\"request_status\": \"Ok\", \"controller_status\": \"leader\"}", ROLE_LEADER,
	REASON_LEADER, true},
    {"{\"request_status\": \"Redirect\", \"status\": \"follower\"}", ROLE_FOLLOWER,
	REASON_FOLLOWER, true},
    {"{\"request_status\": \"TryAgain\"}", ROLE_UNKNOWN, REASON_TRY_AGAIN, false},
    {"{\"request_status\": \"UnknownError\"}", ROLE_UNKNOWN, REASON_REJECTED, false},
    {"{}", ROLE_UNKNOWN, REASON_MALFORMED, false},
};

TEST_EACH(any_controller_that_responds_is_shown, COUNT_OF(any))
{
	struct forward_list *forwards = &config->cluster.forwards;
	int port = 0;
	int fd = fake_cmon_listen("127.0.0.1", &port);

	config->cluster.show = SHOW_ANY;
	forwards->at[forwards->count++].port = port;
	fake_cmon_reply_json(&own, any[_i].json);
	run_round();
	expect(any[_i].role, any[_i].reason);
	ck_assert_int_eq(verdict.shown, any[_i].shown);
	ck_assert_int_eq(own.pings, 1);
	close(fd);
	run_round();
	ck_assert(!verdict.shown);
	if (any[_i].shown)
		ck_assert_int_eq(verdict.reason, REASON_UI_DOWN);
}

#define OK(rest) "{\"request_status\": \"Ok\"" rest "}"
#define LOG_IN   "{\"request_status\": \"AuthRequired\"}"

static const struct {
	size_t peers;
	const char *json;
	enum pool_mode pool;
	enum reason reason;
} leaderless[] = {
    {2, OK(", \"pool_id\": \"p\""), POOL_UNSAID, REASON_SERVING},
    {2, OK(", \"pool_id\": 7, \"controllers\": []"), POOL_UNSAID, REASON_SERVING},
    {2, OK(""), POOL_ON, REASON_SERVING},
    {2, LOG_IN, POOL_ON, REASON_SERVING},
    {0, LOG_IN, POOL_UNSAID, REASON_SERVING},
    {2, LOG_IN, POOL_UNSAID, REASON_AUTH_REQUIRED},
    {2, OK(", \"pool_id\": \"\""), POOL_UNSAID, REASON_NO_STATUS},
    {2, OK(", \"pool_id\": \"p\""), POOL_OFF, REASON_NO_STATUS},
    {2, OK(", \"pool_id\": \"p\", \"controller_status\": \"candidate\""), POOL_UNSAID,
	REASON_UNKNOWN_STATUS},
    {2, "{\"request_status\": \"TryAgain\"}", POOL_ON, REASON_TRY_AGAIN},
    /* What the administrator has declared outranks a word, but not a Redirect. */
    {2, OK(", \"controller_status\": \"leader\""), POOL_ON, REASON_SERVING},
    {2, OK(", \"controller_status\": \"follower\""), POOL_ON, REASON_SERVING},
    {0, OK(", \"controller_status\": \"follower\""), POOL_UNSAID, REASON_SERVING},
    {0, OK(", \"controller_status\": \"standalone\""), POOL_UNSAID, REASON_SERVING},
    {0, "{\"request_status\": \"InvalidRequest\"}", POOL_UNSAID, REASON_SERVING},
    {0, "{\"request_status\": \"Redirect\"}", POOL_UNSAID, REASON_REDIRECTED},
};

TEST_CASE(peers)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin_with_peers, end_probe);
}

TEST_EACH(controllers_without_a_leader, COUNT_OF(leaderless))
{
	config->cluster.show = SHOW_AUTO;
	config->pool = leaderless[_i].pool;
	config->peer_count = leaderless[_i].peers;
	fake_cmon_reply_json(&own, leaderless[_i].json);
	run_round_for(PATIENCE);
	config->peer_count = PEERS_MAX;
	expect(ROLE_UNKNOWN, leaderless[_i].reason);
	ck_assert_int_eq(verdict.shown, verdict.reason == REASON_SERVING);
}

static const struct {
	const char *header; /* of the other nodes' checks */
	enum reason reason;
} evidence[] = {
    {"X-Cmonha-Mode: id p", REASON_SERVING},
    {"X-Cmonha-Role: unknown", REASON_SERVING}, /* an earlier version */
    {"X-Cmonha-Mode: id q", REASON_NO_STATUS},
    {"X-Cmonha-Mode: id ", REASON_NO_STATUS},
    {"X-Cmonha-Mode: ha", REASON_NO_STATUS},
    {"X-Cmonha-Role: leader", REASON_NO_STATUS},
};

TEST_EACH(a_pool_is_what_all_nodes_agree_on, COUNT_OF(evidence))
{
	struct fake_cmon check;
	AUTO_FREE char *head =
	    format_string("HTTP/1.1 503 No\r\n%s\r\n\r\n", evidence[_i].header);

	fake_cmon_open(&check, "");
	check.is_check = true;
	fake_cmon_reply(&check, head);
	fake_cmon_start(&check);
	config->cluster.check_port = check.port;
	config->cluster.show = SHOW_AUTO;
	fake_cmon_reply_json(&own, OK(", \"pool_id\": \"p\""));
	run_round_for(PATIENCE);
	expect(ROLE_UNKNOWN, evidence[_i].reason);
	/* A stranger that goes down leaves no pool behind. */
	fake_cmon_stop(&check);
	poll(NULL, 0, POOL_PEERS_MS);
	run_next_round();
	run_next_round();
	expect(ROLE_UNKNOWN, evidence[_i].reason);
}

static const struct {
	const char *own_id, *peers[2], *names;
} outsiders[] = {
    {"p", {"id p", "id p"}, ""},
    {"p", {"id p", "id q"}, "peer1"},
    {"q", {"id p", "id p"}, "self"},
    {"p", {"id ", "id "}, "peer0, peer1"},
    {"", {"id p", ""}, "self"},
    {"p", {"id q", "pending"}, "self, peer0"},
    {"", {"id ", "id "}, ""},
    {"p", {"id q", "ha"}, ""},
};

TEST_EACH(the_nodes_with_another_pool_id_are_named, COUNT_OF(outsiders))
{
	struct mode_evidence mode = {.config = config, .has_info = true};
	AUTO(text) names = {0};

	snprintf(config->name, sizeof(config->name), "self");
	snprintf(
	    mode.info.pool_id, sizeof(mode.info.pool_id), "%s", outsiders[_i].own_id);
	for (size_t i = 0; i < 2; i++)
		snprintf(
		    mode.peers[i].evidence, EVIDENCE_MAX, "%s", outsiders[_i].peers[i]);
	mode_list_outsiders(&mode, &names);
	ck_assert_str_eq(text_string(&names), outsiders[_i].names);
}

TEST(a_sign_of_ha_is_not_forgotten_for_a_pool_id)
{
	config->cluster.show = SHOW_AUTO;
	fake_cmon_reply_json(&own, "{\"request_status\": \"Redirect\"}");
	run_round();
	fake_cmon_reply_json(&own, OK(", \"pool_id\": \"p\""));
	run_round_for(PATIENCE);
	expect(ROLE_UNKNOWN, REASON_NO_STATUS);
	ck_assert_int_eq(verdict.mode, MODE_HA);
}

/* The list may yet show a leader, also to a check that has only one round. */
TEST(no_pool_before_s9s_has_answered)
{
	stand_in_begin();
	stand_in_program("s9s", "exit 1");
	config->root = scratch;
	config->root_lists = true;
	config->cluster.source = SOURCE_AUTO;
	config->cluster.show = SHOW_AUTO;
	fake_cmon_reply_json(&own, OK(", \"pool_id\": \"p\""));
	run_round_for(PATIENCE);
	expect(ROLE_UNKNOWN, REASON_NO_STATUS);
	ck_assert(!verdict.shown);
}

static const struct {
	enum reason listed;
	const char *doubt;
} lists[] = {{REASON_S9S_FAILED, "s9s-failed"}, {REASON_NOT_LISTED, "not-listed"},
    {REASON_HA_NOT_ENABLED, ""}};

TEST_EACH(only_an_empty_list_confirms_a_pool, COUNT_OF(lists))
{
	struct s9s_result result = {.reply = rpc_reply_none(lists[_i].listed),
	    .asked = clock_now(),
	    .expires = INT64_MAX};

	stand_in_begin();
	stand_in_program("s9s", "exit 1");
	config->is_resident = true;
	s9s_result_write(config, &result);
	config->cluster.source = SOURCE_AUTO;
	config->cluster.show = SHOW_AUTO;
	fake_cmon_reply_json(&own, OK(", \"pool_id\": \"p\""));
	for (clock_ms_t end = clock_now() + PATIENCE; verdict.mode != MODE_POOL;) {
		ck_assert_int_lt(clock_now(), end);
		run_next_round();
	}
	ck_assert(verdict.shown);
	ck_assert_str_eq(verdict.doubt, lists[_i].doubt);
}

TEST_EACH(a_list_lasts_longer_when_the_controller_becomes_slow, 2)
{
	struct s9s_result result = {.reply = {ROLE_FOLLOWER, REASON_FOLLOWER},
	    .asked = clock_now() - LIST_LIFE_MS - 100,
	    .expires = clock_now()};

	stand_in_begin();
	stand_in_program("s9s", "exit 1");
	config->is_resident = true;
	config->cluster.source = SOURCE_AUTO;
	fake_cmon_reply_json(&own, OK(""));
	own.delay = _i ? 2000 : 0;
	s9s_result_write(config, &result);
	run_round_for(PATIENCE);
	ck_assert_int_eq(verdict.role, _i ? ROLE_FOLLOWER : ROLE_UNKNOWN);
	ck_assert(verdict.lacks_list == !_i);
}

static void
publish(bool is_withheld, bool was_believed)
{
	struct s9s_result result = s9s_result_none("refused");

	result.is_withheld = is_withheld;
	result.was_believed = was_believed;
	s9s_result_write(config, &result);
}

static void
run_rounds_for(int milliseconds)
{
	for (clock_ms_t end = clock_now() + milliseconds; clock_left(end) > 0;)
		run_next_round();
}

static void
begin_without_roles(void)
{
	stand_in_begin();
	stand_in_program("s9s", "exit 1");
	config->is_resident = true;
	config->cluster.source = SOURCE_AUTO;
	fake_cmon_reply_json(&own, OK(""));
	FOR_EACH_OF (other, others)
		fake_cmon_reply_json(other, OK(""));
}

enum interruption {
	REDIRECTS,
	RESTARTS,
	LOSES_MAJORITY,
	FAILS_OTHERWISE,
	INTERRUPTIONS
};

static void
interrupt(enum interruption interruption)
{
	if (interruption == REDIRECTS) {
		fake_cmon_reply_json(&own, "{\"request_status\": \"Redirect\"}");
	} else if (interruption == RESTARTS) {
		int port = own.port;

		fake_cmon_stop(&own);
		own.listener = fake_cmon_listen("127.0.0.1", &port);
		own.stop = false;
		fake_cmon_reply_json(&own, OK(""));
		fake_cmon_start(&own);
	} else if (interruption == LOSES_MAJORITY) {
		FOR_EACH_OF (other, others)
			fake_cmon_reply(other, "no reply");
	} else {
		publish(false, true);
	}
}

TEST_EACH(a_refused_leader_stays_until_it_is_interrupted, INTERRUPTIONS)
{
	struct s9s_result result = {.reply = {ROLE_LEADER, REASON_LEADER},
	    .has_list = true,
	    .asked = clock_now() - 2 * LIST_LIFE_MS,
	    .expires = clock_now() + PEER_CHECK_MS};

	begin_without_roles();
	s9s_result_write(config, &result);
	run_round();
	publish(true, true);
	run_rounds_for(2 * LISTED_PACE_MS);
	expect(ROLE_LEADER, REASON_LEADER);
	ck_assert_str_eq(verdict.s9s_fault, "refused");
	interrupt((enum interruption)_i);
	run_rounds_for(CLOSING_PEER_MS + LISTED_PACE_MS);
	begin_without_roles();
	publish(true, true);
	run_rounds_for(2 * LISTED_PACE_MS);
	expect(ROLE_UNKNOWN, REASON_S9S_FAILED);
}

TEST_EACH(a_new_check_takes_over_a_recent_belief, 3)
{
	begin_without_roles();
	publish(true, _i > 0);
	if (_i == 2)
		test_clock_jump(ELECTION_MS);
	run_round();
	ck_assert_int_eq(verdict.role, _i == 1 ? ROLE_LEADER : ROLE_UNKNOWN);
}
