/*
 * Rounds against controllers that answer, over real connections, in every way that a
 * controller can fail to.
 */
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/listener.h"
#include "clustercontrol/timing.h"
#include "http/headers.h"
#include "role/probe.h"
#include "fake_cmon.h"
#include "own_network.h"
#include "probed.h"
#include "scratch.h"
#include "skip.h"
#include "stand_in.h"
#include "unit.h"

#define SHORT_MS 200 /* where it is known to run out */

static bool in_own_network;

/* Then a follower is queried again: what it said last counts no more. */
static void
wait_until_answers_are_old(void)
{
	poll(NULL, 0, PEER_FRESH_MS);
}

/* As the bytes come; what the JSON can say is in check_rpc_reply.c. */
#define GOOD "{\"request_status\": \"Ok\", \"controller_status\": \"leader\"}"
#define HEAD "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n"

static const struct {
	const char *answer;
	int padding;
	enum reason reason;
} wires[] = {
    {HEAD "Content-Length: 55\r\n\r\n" GOOD, 0, REASON_LEADER},
    {HEAD "\r\n" GOOD, 0, REASON_LEADER},
    {"HTTP/1.0 200 OK\r\n\r\n" GOOD, 0, REASON_LEADER},
    {HEAD "Transfer-Encoding: chunked\r\n\r\n20\r\n{\"request_status\": \"Ok\", "
	  "\"contro\r\n15\r\nller_status\": \"leader\r\n2\r\n\"}\r\n0\r\n\r\n",
	0, REASON_LEADER},
    /* Not whole. */
    {HEAD "Content-Length: 56\r\n\r\n" GOOD, 0, REASON_MALFORMED},
    {HEAD "Content-Length: 54\r\n\r\n" GOOD, 0, REASON_MALFORMED},
    {HEAD "Transfer-Encoding: chunked\r\n\r\n37\r\n" GOOD "\r\n", 0, REASON_MALFORMED},
    {HEAD "Transfer-Encoding: chunked\r\n\r\nzz\r\n" GOOD "\r\n0\r\n\r\n", 0,
	REASON_MALFORMED},
    {HEAD, 0, REASON_MALFORMED},
    {"", 0, REASON_NO_ANSWER},
    /* Too much. */
    {HEAD "\r\n" GOOD, 10 * 1024 * 1024, REASON_TOO_LARGE},
    {HEAD "Content-Length: 10485760\r\n\r\n" GOOD, 10 * 1024 * 1024, REASON_TOO_LARGE},
    /* Not for us, or not HTTP. */
    {"HTTP/1.1 500 No\r\nContent-Length: 55\r\n\r\n" GOOD, 0, REASON_HTTP_ERROR},
    {"HTTP/1.1 404 No\r\n\r\n" GOOD, 0, REASON_HTTP_ERROR},
    {"HTTP/1.1 302 Go\r\nLocation: /v2/\r\nContent-Length: 0\r\n\r\n", 0,
	REASON_HTTP_ERROR},
    {"SSH-2.0-OpenSSH_9.2\r\n", 0, REASON_MALFORMED},
    {"\x15\x03\x03\x00\x02\x02\x28", 0, REASON_MALFORMED},
    {GOOD, 0, REASON_MALFORMED},
};

TEST_CASE(alone)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin_alone, end_probe);
}

TEST_EACH(replies_over_the_wire, COUNT_OF(wires))
{
	fake_cmon_reply(&own, wires[_i].answer);
	own.padding = wires[_i].padding;
	run_round();
	expect(wires[_i].reason == REASON_LEADER ? ROLE_LEADER : ROLE_UNKNOWN,
	    wires[_i].reason);
	/* libcurl must not have queried anything else. */
	ck_assert_int_eq(own.pings, 1);
}

TEST(silence_ends_at_the_deadline)
{
	int took;

	own.hangs = true;
	took = run_round_for(SHORT_MS);
	expect(ROLE_UNKNOWN, REASON_TIME_OUT);
	ck_assert_int_ge(took, SHORT_MS - 1);
	ck_assert_int_lt(took, 2 * SHORT_MS);
	/* That ping is stuck for good; a second one overtakes it. */
	own.hangs = false;
	ck_assert_int_lt(run_round_for(REPLY_MS), REPLY_MS / 2);
	expect(ROLE_LEADER, REASON_LEADER);
}

TEST(a_slow_controller_keeps_its_role)
{
	clock_ms_t end = clock_now() + 3000;

	run_round();
	own.delay = 900;
	while (clock_left(end) > 0) {
		run_next_round();
		expect(ROLE_LEADER, REASON_LEADER);
	}
	ck_assert_int_ge(verdict.reply_ms, 900);
	ck_assert(verdict.is_unsettled);
}

/* The rounds after the drop do not wait either: HAProxy needs eight of them. */
TEST(a_hung_controller_is_dropped)
{
	clock_ms_t hung;

	run_round();
	hung = verdict.at;
	own.hangs = true;
	while (verdict.role == ROLE_LEADER) {
		ck_assert_int_le(verdict.expires, hung + 10600);
		run_next_round();
	}
	expect(ROLE_UNKNOWN, REASON_TIME_OUT);
	ck_assert_int_ge(clock_now() - hung, 10000);
	ck_assert_int_lt(run_round(), PROMPT_MS);
}

/* The fake closes every connection. */
TEST(a_controller_that_closes_is_spared)
{
	clock_ms_t begin;
	int pings;

	config->is_resident = true;
	while (own.pings < 2)
		run_next_round();
	begin = clock_now();
	pings = own.pings;
	for (int i = 0; i < 6; i++)
		run_next_round();
	ck_assert_int_le(
	    own.pings - pings, (clock_now() - begin) / CLOSING_PACE_MS + 1);
	ck_assert_int_gt(own.pings, pings);
}

TEST(slow_drip_ends_at_the_deadline)
{
	own.bytes_at_once = 1;
	ck_assert_int_lt(run_round_for(SHORT_MS), 2 * SHORT_MS);
	expect(ROLE_UNKNOWN, REASON_TIME_OUT);
}

/* Counted from the ping: no second one comes earlier than that. */
TEST(verdicts_live_until_the_next_ping)
{
	clock_ms_t begin = clock_now();

	own.delay = VERDICT_LIFE_MS / 4;
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	ck_assert_int_ge(verdict.expires, begin + VERDICT_LIFE_MS);
	ck_assert_int_le(verdict.expires, clock_now() + VERDICT_LIFE_MS);
}

/* A stall is not remembered: the next request begins a new round. */
TEST(silence_is_not_used_again)
{
	own.hangs = true;
	run_round_for(SHORT_MS);
	expect(ROLE_UNKNOWN, REASON_TIME_OUT);
	ck_assert_int_le(verdict.expires, clock_now());
}

/* More often than libcurl repeats a query of one handle. */
TEST(connections_of_before_a_restart_do_no_harm)
{
	own.restarts = true;
	fake_cmon_reply(&own,
	    "HTTP/1.1 200 OK\r\nContent-Length: 55\r\n\r\n"
	    "{\"request_status\": \"Ok\", \"controller_status\": \"leader\"}");
	for (int i = 0; i < 15; i++) {
		run_round();
		expect(ROLE_LEADER, REASON_LEADER);
	}
}

TEST(refusal_is_reported_at_once)
{
	fake_cmon_stop(&own);
	ck_assert_int_lt(run_round(), 300);
	expect(ROLE_UNKNOWN, REASON_REFUSED);
}

/* Only then is a wrong rpc_port a likely cause. */
TEST_EACH(verdict_says_whether_cmon_has_never_replied, 2)
{
	if (_i)
		run_round();
	fake_cmon_stop(&own);
	run_round();
	expect(ROLE_UNKNOWN, REASON_REFUSED);
	ck_assert_int_eq(verdict.has_never_replied, !_i);
}

TEST(next_endpoint_is_for_refusal_alone)
{
	struct fake_cmon plain;

	fake_cmon_open(&plain, "CmonControllerFollower");
	fake_cmon_start(&plain);
	config->own[config->own_count++] = endpoint_of(&plain);
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	fake_cmon_reply(&own, "HTTP/1.1 500 No\r\n\r\n");
	run_round();
	expect(ROLE_UNKNOWN, REASON_HTTP_ERROR);
	ck_assert_int_eq(plain.pings, 0);
	fake_cmon_stop(&own);
	run_round();
	expect(ROLE_FOLLOWER, REASON_FOLLOWER);
	ck_assert_int_eq(plain.pings, 1);
	ck_assert_uint_eq(verdict.pings, 4);
	ck_assert(verdict.on_loopback);
	fake_cmon_stop(&plain);
}

static void
add_moved(struct fake_cmon *moved)
{
	fake_cmon_open(moved, "CmonControllerFollower");
	config->own[config->own_count++] = endpoint_of(moved);
	config->moved_count = 1;
}

TEST(first_verdict_knows_a_moved_controller)
{
	struct fake_cmon moved;

	add_moved(&moved);
	moved.delay = PROMPT_MS + 50;
	fake_cmon_start(&moved);
	fake_cmon_stop(&own);
	run_round();
	expect(ROLE_FOLLOWER, REASON_FOLLOWER);
	ck_assert(verdict.has_moved);
	ck_assert_uint_eq(verdict.endpoint, 1);
	fake_cmon_stop(&moved);
}

/* Runs rounds until the controller has replied at that port. */
static void
await_port(bool has_moved)
{
	for (int i = 0; verdict.has_moved != has_moved || verdict.reply_ms < 0; i++) {
		ck_assert_msg(i < 10, "the check stays at the other port");
		run_next_round();
	}
}

/* A firewall that was written for CMON 2.4 allows only rpc_port. */
TEST(rpc_port_is_preferred_when_it_opens_again)
{
	struct fake_cmon moved;
	int port = own.port;

	add_moved(&moved);
	fake_cmon_start(&moved);
	fake_cmon_stop(&own);
	await_port(true);
	own.listener = fake_cmon_listen("127.0.0.1", &port);
	own.stop = false;
	fake_cmon_reply_status(&own, "CmonControllerLeader");
	fake_cmon_start(&own);
	await_port(false);
	expect(ROLE_LEADER, REASON_LEADER);
	fake_cmon_stop(&moved);
}

/*
 * Another program has the moved port, from the start or after CMON 2.6 has stopped. A
 * verdict that needs a list would make s9s send its password to that program.
 */
TEST_EACH(s9s_is_not_sent_to_another_program_at_the_moved_port, 2)
{
	struct fake_cmon moved;

	stand_in_begin();
	stand_in_program("s9s", "exit 1");
	config->root = scratch;
	config->root_lists = true;
	config->cluster.source = SOURCE_AUTO;
	add_moved(&moved);
	fake_cmon_start(&moved);
	fake_cmon_stop(&own);
	if (_i) {
		fake_cmon_reply_json(&moved, "{\"request_status\": \"Ok\"}");
		await_port(true);
		ck_assert(verdict.needs_list);
	}
	fake_cmon_reply_json(&moved, "{}");
	for (int i = 0; i < 3; i++) {
		run_next_round();
		ck_assert(!verdict.needs_list);
	}
	ck_assert_int_gt(moved.pings, _i);
	ck_assert_int_eq(verdict.has_moved, _i);
	fake_cmon_stop(&moved);
}

TEST(a_closed_port_is_not_flooded_while_the_moved_one_is_silent)
{
	struct fake_cmon moved;

	add_moved(&moved);
	moved.hangs = true;
	fake_cmon_start(&moved);
	fake_cmon_stop(&own);
	run_round_for(SHORT_MS);
	expect(ROLE_UNKNOWN, REASON_REFUSED);
	ck_assert_uint_eq(verdict.pings, 1);
	fake_cmon_stop(&moved);
}

TEST(silence_at_the_moved_port_delays_no_refusal)
{
	struct fake_cmon moved;

	add_moved(&moved);
	moved.hangs = true;
	fake_cmon_start(&moved);
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	ck_assert_int_eq(moved.pings, 0);
	fake_cmon_stop(&own);
	for (int i = 0; i < 3; i++) {
		ck_assert_int_lt(run_round(), PROMPT_MS);
		expect(ROLE_UNKNOWN, REASON_REFUSED);
	}
	ck_assert(!verdict.has_moved);
	fake_cmon_stop(&moved);
}

TEST(tls_is_not_spoken_to_plain_http)
{
	config->own[0].tls = true;
	run_round();
	expect(ROLE_UNKNOWN, REASON_TLS_FAILURE);
}

TEST(web_interface_must_listen)
{
	struct forward_list *forwards = &config->cluster.forwards;
	int port = 0;
	int fd = fake_cmon_listen("127.0.0.1", &port);

	forwards->at[forwards->count++].port = own.port;
	forwards->at[forwards->count++].port = port;
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	close(fd);
	run_round();
	expect(ROLE_UNKNOWN, REASON_UI_DOWN);
	ck_assert_int_eq(verdict.claim, ROLE_LEADER);
	ck_assert(verdict.ui_open[0] && !verdict.ui_open[1]);
	ck_assert_int_eq(own.pings, 2);
	fake_cmon_reply_status(&own, "CmonControllerFollower");
	run_round();
	expect(ROLE_FOLLOWER, REASON_FOLLOWER);
}

/*
 * The port's requests aside (check_ui), which this probe does not have: a connection
 * for each round would fill the log of a web interface that speaks TLS.
 */
TEST(web_interface_is_not_connected_to)
{
	struct forward_list *forwards = &config->cluster.forwards;
	struct pollfd connection = {.events = POLLIN};
	int port = 0;

	connection.fd = fake_cmon_listen("127.0.0.1", &port);
	forwards->at[forwards->count++].port = port;
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	ck_assert_int_eq(poll(&connection, 1, 0), 0);
	close(connection.fd);
	run_round();
	expect(ROLE_UNKNOWN, REASON_UI_DOWN);
}

/* A user with an account on the node, while the controller or the UI is down. */
TEST(foreign_listeners_are_not_believed)
{
	struct forward_list *forwards = &config->cluster.forwards;
	struct fake_cmon ui;

	fake_cmon_open(&ui, "");
	fake_cmon_start(&ui);
	forwards->at[forwards->count++].port = ui.port;
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	config->users.at[0] = geteuid() + 1;
	run_round();
	expect(ROLE_UNKNOWN, REASON_FOREIGN_LISTENER);
	ck_assert_int_eq(verdict.claim, ROLE_UNKNOWN);
	ck_assert_int_eq(own.pings, 1);
	config->users.at[config->users.count++] = geteuid();
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	fake_cmon_stop(&ui);
}

static void
serve_ui_as(uid_t user)
{
	int port = config->cluster.forwards.at[0].port;
	pid_t child = fork();

	ck_assert_int_ge(child, 0);
	if (child == 0) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		if (setuid(user) < 0 || fake_cmon_listen("127.0.0.1", &port) < 0)
			_exit(1);
		for (;;)
			pause();
	}
	while (!listener_is_there(&config->address, port))
		poll(NULL, 0, 1);
}

TEST(foreign_web_interface_gets_no_users)
{
	struct forward_list *forwards = &config->cluster.forwards;
	int port = 0;

	if (geteuid() != 0) {
		skip_test("needs root");
		return;
	}
	close(fake_cmon_listen("127.0.0.1", &port));
	forwards->at[forwards->count++].port = port;
	serve_ui_as(65534);
	run_round();
	expect(ROLE_UNKNOWN, REASON_FOREIGN_LISTENER);
	ck_assert_int_eq(verdict.claim, ROLE_LEADER);
	ck_assert_ptr_nonnull(strstr(verdict.detail, ", user 65534"));
	config->cluster.show = SHOW_ANY;
	run_round();
	expect(ROLE_UNKNOWN, REASON_FOREIGN_LISTENER);
	ck_assert(!verdict.shown);
	/* Of a service that is only passed through nobody knows the right user. */
	forwards->at[0].bytes = true;
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
}

TEST(nothing_is_queried_without_a_configuration)
{
	config->unusable = REASON_NOT_CONFIGURED;
	snprintf(config->explanation, sizeof(config->explanation), "%0500d", 0);
	run_round();
	expect(ROLE_UNKNOWN, REASON_NOT_CONFIGURED);
	ck_assert_int_eq(own.pings, 0);
	ck_assert_int_eq(verdict.expires - verdict.at, VERDICT_LIFE_MS);
}

TEST(the_role_in_a_ping_does_not_count_with_source_s9s)
{
	config->cluster.source = SOURCE_S9S;
	setenv("PATH", "/nonexistent", 1);
	run_round();
	expect(ROLE_UNKNOWN, REASON_S9S_FAILED);
	ck_assert_str_eq(verdict.detail, "it is not installed");
}

static void
begin_in_own_network(void)
{
	in_own_network = own_network_enter_with_peer();
	begin_alone();
}

TEST_CASE(unreachable)
{
	tcase_add_checked_fixture(tcase, begin_in_own_network, end_probe);
}

/* Of an address that nobody has, a connection just takes its time. */
TEST(ports_of_web_interface_share_one_deadline)
{
	struct forward_list *forwards = &config->cluster.forwards;

	if (!in_own_network)
		return;
	ck_assert_ptr_null(address_parse("10.9.0.77", &config->address));
	while (forwards->count < FORWARDS_MAX)
		forwards->at[forwards->count++].port = 80;
	ck_assert_int_lt(run_round(), 2 * UI_CONNECT_MS);
	expect(ROLE_UNKNOWN, REASON_UI_DOWN);
}

TEST_CASE(peers)
{
	tcase_add_checked_fixture(tcase, begin_with_peers, end_probe);
}

TEST(only_a_leader_is_shown_otherwise)
{
	run_round();
	ck_assert(verdict.shown);
	fake_cmon_reply_status(&own, "CmonControllerFollower");
	run_round();
	ck_assert(!verdict.shown);
	/* A leader without its majority is shown where every node is. */
	fake_cmon_reply_status(&own, "CmonControllerLeader");
	fake_cmon_stop(&others[0]);
	fake_cmon_stop(&others[1]);
	wait_until_answers_are_old();
	run_round();
	expect(ROLE_UNKNOWN, REASON_NO_QUORUM);
	ck_assert(!verdict.shown);
	config->cluster.show = SHOW_ANY;
	run_round();
	expect(ROLE_UNKNOWN, REASON_NO_QUORUM);
	ck_assert(verdict.shown);
}

TEST(follower_queries_no_peer)
{
	fake_cmon_reply_status(&own, "CmonControllerFollower");
	run_round();
	expect(ROLE_FOLLOWER, REASON_FOLLOWER);
	ck_assert_int_eq(others[0].pings + others[1].pings, 0);
}

TEST(leader_has_its_majority)
{
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	ck_assert_uint_eq(verdict.reachable, 2);
	ck_assert_int_ge(others[0].pings, 1);
	ck_assert_int_ge(others[1].pings, 1);
	fake_cmon_stop(&others[0]);
	wait_until_answers_are_old();
	ck_assert_int_lt(run_round(), PEER_GRACE_MS);
	expect(ROLE_LEADER, REASON_LEADER);
	ck_assert_uint_eq(verdict.reachable, 1);
	fake_cmon_stop(&others[1]);
	wait_until_answers_are_old();
	run_round();
	expect(ROLE_UNKNOWN, REASON_NO_QUORUM);
	ck_assert_int_eq(verdict.claim, ROLE_LEADER);
	ck_assert_str_eq(
	    verdict.detail, "1 of 3 reachable, this node included; 2 required");
	config->cluster.quorum = false;
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
}

/* But whoever said leader is, in each round. */
TEST(followers_are_not_queried_in_each_round)
{
	run_round();
	run_round();
	ck_assert_int_eq(others[0].pings, 1);
	fake_cmon_reply_status(&others[0], "CmonControllerLeader");
	wait_until_answers_are_old();
	for (int i = 0; i < 3; i++) {
		int pings = others[0].pings;

		run_round();
		expect(ROLE_UNKNOWN, REASON_TWO_LEADERS);
		/* If it replies before the own controller, it is asked once more. */
		ck_assert_int_ge(others[0].pings, pings + 1);
		ck_assert_int_le(others[0].pings, pings + 2);
	}
}

/* In both orders of their replies. */
TEST_EACH(two_leaders_are_none, 2)
{
	(_i ? &own : &others[1])->delay = PEER_GRACE_MS / 5;
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	fake_cmon_reply_status(&others[1], "CmonControllerLeader");
	wait_until_answers_are_old();
	run_round();
	expect(ROLE_UNKNOWN, REASON_TWO_LEADERS);
	ck_assert_str_eq(verdict.detail, "peer1, 127.0.0.1");
	fake_cmon_reply_status(&others[1], "CmonControllerFollower");
	/* The round that asks it need not wait for its reply; the next one knows it. */
	run_round();
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
}

/* It answers only after the grace, so its claims count from round to round. */
TEST(slow_second_leader_is_seen)
{
	fake_cmon_reply_status(&others[1], "CmonControllerLeader");
	others[1].delay = 200;
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	for (int i = 0; i < 10 && verdict.reason == REASON_LEADER; i++)
		run_next_round();
	expect(ROLE_UNKNOWN, REASON_TWO_LEADERS);
	run_next_round();
	expect(ROLE_UNKNOWN, REASON_TWO_LEADERS);
}

TEST(any_reply_of_a_cmon_counts)
{
	fake_cmon_reply(&others[0], "HTTP/1.1 500 No\r\n\r\n");
	fake_cmon_reply(&others[1], "HTTP/1.1 200 OK\r\n\r\n{}");
	run_round();
	expect(ROLE_UNKNOWN, REASON_NO_QUORUM);
	fake_cmon_reply_json(&others[0], "{\"request_status\": \"TryAgain\"}");
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
}

/* For longer than TCP's keepalive takes to show that their hosts are there. */
TEST(slow_peers_keep_the_majority)
{
	clock_ms_t end = clock_now() + 3 * PEER_MEMORY_MS;

	run_round();
	others[0].hangs = others[1].hangs = true;
	while (clock_left(end) > 0) {
		run_next_round();
		expect(ROLE_LEADER, REASON_LEADER);
	}
}

TEST(a_newer_claim_ends_that_of_a_slow_controller)
{
	run_round();
	own.hangs = true;
	fake_cmon_reply_status(&others[0], "CmonControllerLeader");
	wait_until_answers_are_old();
	run_round();
	expect(ROLE_UNKNOWN, REASON_SUPERSEDED);
	ck_assert_str_eq(verdict.detail, "peer0, 127.0.0.1");
}

/* At the start nothing is remembered: they have all of the round to answer. */
TEST(first_round_waits_for_a_majority)
{
	int took;

	others[0].delay = 300;
	others[1].hangs = true;
	took = run_round_for(PATIENCE);
	expect(ROLE_LEADER, REASON_LEADER);
	ck_assert_int_ge(took, 300);
	/* Then it has its majority, and does not wait for the silent one. */
	ck_assert_int_lt(took, ROUND_MS);
}

/* Before that it waits for its own controller's word: most nodes are followers. */
TEST(leader_queries_all_at_once)
{
	own.delay = SHORT_MS / 4;
	fake_cmon_reply_status(&own, "CmonControllerFollower");
	run_round();
	ck_assert_int_eq(others[0].pings, 0);
	fake_cmon_reply_status(&own, "CmonControllerLeader");
	run_round();
	expect(ROLE_LEADER, REASON_LEADER);
	ck_assert_int_eq(others[0].pings, 1);
	poll(NULL, 0, PEER_FRESH_MS);
	own.hangs = true;
	run_round_for(SHORT_MS);
	ck_assert_int_eq(others[0].pings, 2);
}

TEST(stopping_aborts_a_round)
{
	probe_stop(probe);
	own.hangs = true;
	ck_assert(!probe_round(probe, clock_now() + 60000, &verdict));
}

/* Both peers run CMON 2.6. Their former port is closed, or another program has it. */
TEST_EACH(a_command_finds_peers_at_the_moved_port, 2)
{
	struct fake_cmon check, moved;

	fake_cmon_open(&moved, "CmonControllerFollower");
	fake_cmon_start(&moved);
	fake_cmon_open(&check, "");
	check.is_check = true;
	check.delay = PEER_PATIENCE_MS * 3 / 5;
	fake_cmon_reply(&check, "HTTP/1.1 200 OK\r\n" HEADER_MOVED ": 1\r\n\r\n");
	fake_cmon_start(&check);
	config->cluster.check_port = check.port;
	config->cluster.rpc_port = moved.port + 1;
	config->is_command = true;
	FOR_EACH_OF (other, others)
		if (_i)
			fake_cmon_reply(other, "no reply");
		else
			fake_cmon_stop(other);
	run_round_for(PATIENCE);
	expect(ROLE_LEADER, REASON_LEADER);
	fake_cmon_stop(&check);
	fake_cmon_stop(&moved);
}
