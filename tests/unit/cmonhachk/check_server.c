/*
 * The resident server: the response to each request, however it arrives; then over
 * time: one round for many clients, fresh answers, limits, its log and its exit.
 */
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include "server/server.h"
#include "local_address.h"
#include "clustercontrol/timing.h"
#include "scratch.h"
#include "served.h"
#include "test_clock.h"
#include "unit.h"

/* How old an answer may be, by cmonhachk(8) and not by the program. */
#define MANUAL_AGE_MS 320
/* Of a controller that has closed two connections, as the fake does. */
#define MANUAL_CLOSING_AGE_MS 700

static const struct {
	const char *status; /* of the controller */
	const char *request;
	const char *begins;
	const char *has;
} contract[] = {
    {"leader", "GET / HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK\r\n",
	"\r\nThis node is a leader. "},
    {"leader", "OPTIONS / HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK\r\n",
	"\r\nAllow: GET, HEAD, OPTIONS\r\n"},
    {"leader", "GET /leader HTTP/1.1\r\nHost: a\r\n\r\n", "HTTP/1.1 200 OK\r\n",
	"\r\nX-Cmonha-Role: leader\r\n"},
    {"leader", "GET /follower HTTP/1.0\r\n\r\n", "HTTP/1.1 503 Service Unavailable\r\n",
	"\r\nThis node is a leader. "},
    {"leader", "GET /health HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK\r\n", ""},
    {"leader", "GET /status HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK\r\n",
	"\"role\": \"leader\""},
    {"follower", "GET / HTTP/1.0\r\n\r\n", "HTTP/1.1 503 Service Unavailable\r\n",
	"\r\nThis node is a follower. "},
    {"follower", "GET /leader HTTP/1.0\r\n\r\n", "HTTP/1.1 503 ",
	"\r\nX-Cmonha-Reason: follower\r\n"},
    {"follower", "GET /follower HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK\r\n",
	"\r\nThis node is a follower. "},
    {"follower", "GET /health HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK\r\n", ""},
    {"leader", "GET /ui HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK\r\n",
	"\r\nThis node is a leader. "},
    {"follower", "GET /ui HTTP/1.0\r\n\r\n", "HTTP/1.1 503 ",
	"\r\nThis node is a follower. "},
    {"resting", "GET / HTTP/1.0\r\n\r\n", "HTTP/1.1 503 ",
	"\r\nThis node is in an unknown state. "},
    {"resting", "GET /follower HTTP/1.0\r\n\r\n", "HTTP/1.1 503 ",
	"\r\nX-Cmonha-Role: unknown\r\n"},
    {"resting", "GET /health HTTP/1.0\r\n\r\n", "HTTP/1.1 503 ",
	"(controller_status resting)"},
    {"resting", "GET /status HTTP/1.0\r\n\r\n", "HTTP/1.1 200 OK\r\n",
	"\"reason\": \"unknown-status\""},
    {"leader", "POST / HTTP/1.0\r\n\r\n", "HTTP/1.1 405 Method Not Allowed\r\n",
	"\r\nAllow: GET, HEAD, OPTIONS\r\n"},
    {"leader", "GET /x HTTP/1.0\r\n\r\n", "HTTP/1.1 404 Not Found\r\n", "/follower"},
    {"leader", "GET /\r\n", "HTTP/1.1 200 OK\r\n", "This node is a leader."},
    {"follower", "GET /leader/\r\n\r\n", "HTTP/1.1 503 ", "This node is a follower."},
    {"leader", "GET / HTTP/3\r\n\r\n", "HTTP/1.1 400 Bad Request\r\n",
	"HTTP/1.0 or HTTP/1.1"},
    {"leader", "\x16\x03\x01\x02\x01", "HTTP/1.1 400 Bad Request\r\n", "control"},
};

/* Queries until a round has begun and ended after this call. */
static void
finish_new_round(void)
{
	clock_ms_t deadline = clock_now() + PATIENCE;
	int before = served.cmon.pings;

	while (served.cmon.pings == before) {
		ck_assert_int_gt(clock_left(deadline), 0);
		free(served_query("GET / HTTP/1.0\r\n\r\n"));
		test_clock_pause();
	}
}

TEST_CASE(requests)
{
	tcase_add_checked_fixture(tcase, served_begin, served_end);
}

TEST(contract_is_kept)
{
	const char *status = "";

	for (size_t i = 0; i < sizeof(contract) / sizeof(contract[0]); i++) {
		if (strcmp(status, contract[i].status) != 0) {
			status = contract[i].status;
			fake_cmon_reply_status(&served.cmon, status);
			finish_new_round();
		}
		served_expect(served_query(contract[i].request), contract[i].begins,
		    contract[i].has);
	}
}

TEST(answers_are_exact)
{
	char *answer = served_query("GET / HTTP/1.0\r\n\r\n");
	char *head = served_query("HEAD / HTTP/1.0\r\n\r\n");

	ck_assert_str_eq(answer,
	    "HTTP/1.1 200 OK\r\n"
	    "Content-Type: text/plain; charset=utf-8\r\n"
	    "Content-Length: 68\r\n"
	    "Connection: close\r\n"
	    "Cache-Control: no-store\r\n"
	    "X-Cmonha-Role: leader\r\n"
	    "X-Cmonha-Reason: leader\r\n"
	    "X-Cmonha-Node: cc1\r\n"
	    "\r\n"
	    "This node is a leader. Its controller is the leader of the cluster.\n");
	*(strstr(answer, "\r\n\r\n") + 4) = '\0';
	ck_assert_str_eq(head, answer);
	free(answer);
	free(head);
	served_expect(served_query("HEAD /x HTTP/1.0\r\n\r\n"), "HTTP/1.1 404 ",
	    "\r\nContent-Length: 224\r\n");
}

TEST(length_is_that_of_the_body)
{
	static const char *const requests[] = {"GET / HTTP/1.0\r\n\r\n",
	    "GET /status HTTP/1.0\r\n\r\n", "GET /x HTTP/1.0\r\n\r\n",
	    "PUT / HTTP/1.0\r\n\r\n", "bad\r\n"};

	for (size_t i = 0; i < 5; i++) {
		char *answer = served_query(requests[i]);
		const char *length = strstr(answer, "Content-Length: ");

		ck_assert_ptr_nonnull(length);
		ck_assert_uint_eq(strtoul(length + 16, NULL, 10),
		    strlen(strstr(answer, "\r\n\r\n") + 4));
		free(answer);
	}
}

TEST(request_may_come_in_pieces)
{
	const char *request = "GET /leader HTTP/1.0\r\nHost: cc1\r\n\r\n";
	int fd = served_connect();

	for (; *request; request++) {
		char byte[2] = {*request, '\0'};

		served_send(fd, byte);
		if (*request == '\n')
			test_clock_pause();
	}
	served_expect(served_receive(fd), "HTTP/1.1 200 ", "leader");
}

TEST(half_a_request_is_answered)
{
	clock_ms_t begin;
	int fd = served_connect();

	served_send(fd, "GET / HTTP/1.0\r\nHost:");
	shutdown(fd, SHUT_WR);
	served_expect(
	    served_receive(fd), "HTTP/1.1 400 ", "ended before it was complete");

	served_restart(SERVED_SHORT_MS);
	begin = clock_now();
	fd = served_connect();
	served_send(fd, "GET / HTTP/1.0\r\nHost:");
	served_expect(served_receive(fd), "HTTP/1.1 408 ", "in time");
	ck_assert_int_ge(clock_now() - begin, SERVED_SHORT_MS - 1);
	ck_assert_int_eq(served.cmon.pings, 0);
}

TEST(client_may_shut_down_first)
{
	int fd = served_connect();

	served.cmon.delay = 50;
	served_send(fd, "GET / HTTP/1.0\r\n\r\n");
	shutdown(fd, SHUT_WR);
	served_expect(served_receive(fd), "HTTP/1.1 200 ", "leader");
}

static void
send_much(int fd, const char *head, size_t length)
{
	struct text request = {0};

	text_addf(&request, "%s", head);
	while (request.length < length)
		text_addf(&request, "%01024d", 0);
	served_send(fd, request.data);
	text_free(&request);
}

TEST(large_requests_are_read_to_their_end)
{
	int fd = served_connect();

	send_much(
	    fd, "POST / HTTP/1.1\r\nContent-Length: 1048576\r\n\r\n", 1048576 + 44);
	served_expect(served_receive(fd), "HTTP/1.1 405 ", "");
	fd = served_connect();
	send_much(
	    fd, "GET / HTTP/1.1\r\nContent-Length: 1048576\r\n\r\n", 1048576 + 43);
	served_expect(served_receive(fd), "HTTP/1.1 200 ", "");
	/* All of it is head: answered early, and still read. */
	fd = served_connect();
	send_much(fd, "GET / HTTP/1.1\r\nCookie: ", 1048576);
	served_expect(served_receive(fd), "HTTP/1.1 400 ", "8 KiB");
}

TEST(long_request_line_is_rejected)
{
	int fd = served_connect();

	send_much(fd, "GET /?", 1024);
	served_expect(served_receive(fd), "HTTP/1.1 414 URI Too Long\r\n", "512 bytes");
}

TEST(bytes_after_the_request_are_no_harm)
{
	int fd = served_connect();

	send_much(fd, "GET / HTTP/1.1\r\n\r\n", 256 * 1024);
	served_expect(served_receive(fd), "HTTP/1.1 200 ", "leader");
}

TEST(silent_controller_is_reported_within_the_deadline)
{
	clock_ms_t begin;

	served_restart(SERVED_SHORT_MS);
	begin = clock_now();
	served.cmon.hangs = true;
	served_expect(served_query("GET /health HTTP/1.0\r\n\r\n"), "HTTP/1.1 503 ",
	    "\r\nX-Cmonha-Reason: time-out\r\n");
	ck_assert_int_ge(clock_now() - begin, SERVED_SHORT_MS - 100);
	ck_assert_int_lt(clock_now() - begin, SERVED_SHORT_MS + 100);
}

/* It is so late that the round ends after its own deadline: it does not wait. */
TEST(late_client_gets_its_response_too)
{
	enum { DEADLINE = 3000 };
	char *answer;
	int fd;

	served_restart(DEADLINE);
	fd = served_connect();
	served.cmon.hangs = true;
	served_send(fd, "GET /status HTTP/1.0\r\n");
	poll(NULL, 0, DEADLINE / 3);
	served_send(fd, "\r\n");
	answer = served_receive(fd);
	ck_assert_ptr_nonnull(strstr(answer, "\"rounds\": 0,"));
	served_expect(answer, "HTTP/1.1 200 ", "\"reason\": \"time-out\"");
}

TEST(connection_without_a_request_gets_nothing)
{
	int fd = served_connect();
	char *answer;

	shutdown(fd, SHUT_WR);
	answer = served_receive(fd);
	ck_assert_str_eq(answer, "");
	free(answer);
}

TEST_CASE(resident)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
	tcase_add_checked_fixture(tcase, served_begin, served_end);
}

TEST(clients_share_one_round)
{
	clock_ms_t begin = clock_now();
	int fds[50];

	served.cmon.delay = 100;
	for (size_t i = 0; i < 50; i++) {
		fds[i] = served_connect();
		served_send(fds[i], "GET / HTTP/1.0\r\n\r\n");
	}
	for (size_t i = 0; i < 50; i++)
		served_expect(served_receive(fds[i]), "HTTP/1.1 200 ", "leader");
	/* The last may have connected after the first had their answer, or it was old.
	 */
	ck_assert_int_le(served.cmon.pings, 2 + (clock_now() - begin) / MANUAL_AGE_MS);
}

/* None is reset, and none is older than it may be: then there is a new ping. */
TEST(a_thousand_answers_no_reset)
{
	clock_ms_t begin = clock_now(), seen = INT64_MAX;

	for (int i = 0; i < 1000 || served.cmon.pings < 4; i++) {
		clock_ms_t start = clock_now();
		int before = served.cmon.pings;

		served_expect(
		    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
		if (start > seen && start - seen > MANUAL_CLOSING_AGE_MS)
			ck_assert_int_gt(served.cmon.pings, before);
		if (served.cmon.pings > before)
			seen = clock_now();
		if (i % 4 == 0)
			test_clock_pause();
	}
	ck_assert_int_le(served.cmon.pings, (clock_now() - begin) / MANUAL_AGE_MS + 1);
}

/* Only a request that comes soon after the change may get the old answer. */
TEST(answers_are_fresh)
{
	clock_ms_t changed, start;
	bool fresh;

	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	fake_cmon_reply_status(&served.cmon, "CmonControllerFollower");
	changed = clock_now();
	do {
		char *answer;

		start = clock_now();
		answer = served_query("GET / HTTP/1.0\r\n\r\n");
		fresh = strncmp(answer, "HTTP/1.1 503 ", 13) == 0;
		free(answer);
		ck_assert(fresh || start - changed <= MANUAL_AGE_MS);
		test_clock_pause();
	} while (!fresh);
	ck_assert_int_eq(served.cmon.pings, 2);
}

/* Sends the request and waits until the server has seen it in a round of its own. */
static int
begin_to_wait(const char *request)
{
	int fd = served_connect(), pings = served.cmon.pings;
	clock_ms_t deadline = clock_now() + PATIENCE;

	served_send(fd, request);
	while (served.cmon.pings < pings + 2) {
		ck_assert_int_gt(clock_left(deadline), 0);
		poll(NULL, 0, 5);
	}
	return fd;
}

static bool
has_response(int fd)
{
	struct pollfd response = {.fd = fd, .events = POLLIN};

	return poll(&response, 1, 0) == 1;
}

/* Though nobody else asks, the controller is queried, and the change is the answer. */
TEST(changes_are_awaited)
{
	int fd = begin_to_wait("GET /follower/wait HTTP/1.0\r\n\r\n");
	clock_ms_t changed;

	ck_assert(!has_response(fd));
	fake_cmon_reply_status(&served.cmon, "CmonControllerFollower");
	changed = clock_now();
	served_expect(served_receive(fd), "HTTP/1.1 200 ", "Role: follower\r\n");
	/* Not only because its wait was over. */
	ck_assert_int_lt(clock_now() - changed, 2 * MANUAL_CLOSING_AGE_MS);
	served_expect(served_query("GET /follower/wait HTTP/1.0\r\n\r\n"),
	    "HTTP/1.1 200 ", "Role: follower\r\n");
	fd = begin_to_wait("GET /leader/wait HTTP/1.0\r\n\r\n");
	ck_assert(!has_response(fd));
	fake_cmon_reply_status(&served.cmon, "CmonControllerLeader");
	served_expect(served_receive(fd), "HTTP/1.1 200 ", "Role: leader\r\n");
}

/* Not for ever, and not when the server exits; and queries end with the last client. */
TEST(wait_ends_without_a_change)
{
	clock_ms_t begin = clock_now();
	int fd = begin_to_wait("GET /follower/wait HTTP/1.0\r\n\r\n"), pings;

	served_expect(served_receive(fd), "HTTP/1.1 503 ", "Role: leader\r\n");
	ck_assert_int_ge(clock_now() - begin, 3000);
	pings = served.cmon.pings;
	poll(NULL, 0, 500);
	ck_assert_int_le(served.cmon.pings, pings + 1);
	fd = begin_to_wait("GET /follower/wait HTTP/1.0\r\n\r\n");
	begin = clock_now();
	ck_assert_int_eq(served_terminate(SIGTERM), 0);
	ck_assert_int_lt(clock_now() - begin, 1000);
	served_expect(served_receive(fd), "HTTP/1.1 503 ", "Role: leader\r\n");
}

#define HAPROXY_SAYS(state)                                                            \
	" HTTP/1.0\r\nX-Haproxy-Server-State: " state "; name=ui/cc1\r\n\r\n"

/* HAProxy, which has the node down, wants to know as soon as that is wrong. */
TEST(check_of_a_node_that_is_down_awaits_the_leader)
{
	static const char *const checks[] = {
	    "GET /leader", "HEAD /leader", "OPTIONS /leader", "GET /leader?ui"};

	for (size_t i = 0; i < 4; i++) {
		char *request = format_string("%s" HAPROXY_SAYS("DOWN"), checks[i]);
		int fd;

		fake_cmon_reply_status(&served.cmon, "CmonControllerFollower");
		finish_new_round();
		fd = begin_to_wait(request);
		ck_assert(!has_response(fd));
		fake_cmon_reply_status(&served.cmon, "CmonControllerLeader");
		served_expect(served_receive(fd), "HTTP/1.1 200 ", "Role: leader\r\n");
		/* What is right is answered at once. */
		served_expect(
		    served_query(request), "HTTP/1.1 200 ", "Role: leader\r\n");
		free(request);
	}
}

/* Its own deadline ends the wait, and other checks do not wait. */
TEST(check_is_held_no_longer_than_it_may_last)
{
	static const char *const others[] = {"GET /leader HTTP/1.0\r\n\r\n",
	    "GET /leader" HAPROXY_SAYS("UP"), "GET /leader" HAPROXY_SAYS("UP 1/12"),
	    "GET /health" HAPROXY_SAYS("DOWN")};
	clock_ms_t begin;

	fake_cmon_reply_status(&served.cmon, "CmonControllerFollower");
	for (size_t i = 0; i < 4; i++)
		served_expect(
		    served_query(others[i]), "HTTP/1.1 ", "Role: follower\r\n");
	served_restart(SERVED_SHORT_MS);
	begin = clock_now();
	served_expect(served_query("GET /leader" HAPROXY_SAYS("DOWN")), "HTTP/1.1 503 ",
	    "Role: follower\r\n");
	ck_assert_int_ge(clock_now() - begin, SERVED_SHORT_MS - 1);
	/* HAProxy waits so much longer. */
	ck_assert_int_lt(clock_now() - begin, SERVED_SHORT_MS + 200);
}

/* Ends the server, whose log names the client once, however often it was refused. */
static void
expect_one_refusal_in_log(const char *client)
{
	struct text log = {0}, wanted = {0};
	const char *first;

	ck_assert_int_eq(served_terminate(SIGTERM), 0);
	served_read_log(&log);
	text_addf(
	    &wanted, "refused the query of %s, which is not in \"allow\"", client);
	first = strstr(text_string(&log), wanted.data);
	ck_assert_msg(first != NULL, "%s", text_string(&log));
	ck_assert_ptr_null(strstr(first + 1, "refused the query"));
	text_free(&log);
	text_free(&wanted);
}

/* Needs an address besides the loopback; the rule itself is in check_access.c. */
TEST(strangers_are_turned_away)
{
	char own[ADDRESS_TEXT_MAX];
	int fds[2 * FORBIDDEN_MAX];

	if (!local_address_find(own))
		return;
	for (int i = 0; i < 2 * FORBIDDEN_MAX; i++)
		fds[i] = served_connect_from(own);
	for (int i = 0; i < 2 * FORBIDDEN_MAX; i++) {
		if (i < FORBIDDEN_MAX) {
			served_send(fds[i], "GET / HTTP/1.0\r\n\r\n");
			served_expect(served_receive(fds[i]),
			    "HTTP/1.1 403 Forbidden\r\n", "\"allow\"");
		} else {
			char *answer = served_receive(fds[i]);

			ck_assert_str_eq(answer, "");
			free(answer);
		}
	}
	/* Whatever they ask, even nonsense. */
	fds[0] = served_connect_from(own);
	served_send(fds[0], "nonsense\r\n");
	served_expect(served_receive(fds[0]), "HTTP/1.1 403 ", "\"allow\"");
	ck_assert_int_eq(served.cmon.pings, 0);
	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	expect_one_refusal_in_log(own);
}

/* More than the list holds, all silent: the oldest of them are closed for new ones. */
TEST(silent_clients_delay_nobody_else)
{
	enum { SILENT = CONNECTIONS_MAX + 200 };
	static int fds[SILENT];
	clock_ms_t begin;
	char byte;
	int half;

	for (int i = 0; i < SILENT; i++) {
		fds[i] = served_connect_from("127.0.0.2");
		/* The server tells their age in milliseconds. */
		if (i % 100 == 0)
			test_clock_pause();
	}
	test_clock_pause();
	half = served_connect_from("127.0.0.3");
	served_send(half, "GET / HTTP/1.0\r\n");
	begin = clock_now();
	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	/* It did not wait for the silent ones to reach their deadline. */
	ck_assert_int_lt(clock_now() - begin, SERVED_SHORT_MS);
	for (int i = 0; i < 50; i++)
		served_expect(
		    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	/* A slow client is not closed while there are older ones without a request. */
	served_send(half, "\r\n");
	served_expect(served_receive(half), "HTTP/1.1 200 ", "leader");
	ck_assert_int_le(read(fds[0], &byte, 1), 0);
	ck_assert_int_lt(recv(fds[SILENT - 1], &byte, 1, MSG_DONTWAIT), 0);
	ck_assert_int_eq(errno, EAGAIN);
	for (int i = 0; i < SILENT; i++)
		close(fds[i]);
}

/* Starts the server so that it has places for half as many clients. */
static void
restart_with_descriptors(rlim_t count)
{
	struct rlimit before, files;

	served_terminate(SIGTERM);
	getrlimit(RLIMIT_NOFILE, &before);
	files = before;
	files.rlim_cur = count;
	ck_assert_int_eq(setrlimit(RLIMIT_NOFILE, &files), 0);
	served_start();
	setrlimit(RLIMIT_NOFILE, &before);
}

/* Silent clients do first, then those that await a change, the oldest of them. */
TEST(who_has_least_to_lose_makes_room)
{
	enum { PLACES = 32 };
	AUTO_FREE char *dropped = NULL;
	int held[PLACES], silent;

	restart_with_descriptors(2 * PLACES);
	for (int i = 0; i < PLACES - 1; i++) {
		held[i] = served_connect();
		served_send(held[i], "GET /follower/wait HTTP/1.0\r\n\r\n");
		if (i > 0)
			continue;
		/* The first must be held before the others, however late the server
		 * runs. */
		served_expect(
		    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
		test_clock_pause();
	}
	silent = served_connect();
	held[PLACES - 1] = begin_to_wait("GET /follower/wait HTTP/1.0\r\n\r\n");
	ck_assert(has_response(silent));
	for (int i = 0; i < PLACES; i++)
		ck_assert(!has_response(held[i]));
	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	dropped = served_receive(held[0]);
	ck_assert_str_eq(dropped, "");
	ck_assert(!has_response(held[1]));
	fake_cmon_reply_status(&served.cmon, "CmonControllerFollower");
	for (int i = 1; i < PLACES; i++)
		served_expect(
		    served_receive(held[i]), "HTTP/1.1 200 ", "Role: follower\r\n");
	close(silent);
}

/* What its socket does not accept at once follows when the client reads. */
TEST(slow_reader_gets_all)
{
	struct address local;
	struct sockaddr_storage at;
	char *response;
	socklen_t length;
	int small = 1, fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	setsockopt(served.listener, SOL_SOCKET, SO_SNDBUF, &small, sizeof(small));
	setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &small, sizeof(small));
	address_parse("127.0.0.1", &local);
	length = address_to_socket(&local, served.port, &at);
	ck_assert_int_eq(connect(fd, (struct sockaddr *)&at, length), 0);
	served_send(fd, "GET /overview HTTP/1.0\r\n\r\n");
	test_clock_pause();
	response = served_receive(fd);
	ck_assert_uint_eq(strtoul(strstr(response, "Content-Length: ") + 16, NULL, 10),
	    strlen(strstr(response, "\r\n\r\n") + 4));
	served_expect(response, "HTTP/1.1 200 ", "</html>");
}

/* For a listening socket the kernel reports here how many may wait to be accepted. */
TEST(many_may_wait)
{
	struct tcp_info info;
	socklen_t length = sizeof(info);

	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	ck_assert_int_eq(
	    getsockopt(served.listener, IPPROTO_TCP, TCP_INFO, &info, &length), 0);
	ck_assert_uint_ge(info.tcpi_sacked, CONNECTIONS_MAX);
}

/* The deadline is so long that the exit can wait for no client's. */
TEST(terminated_it_answers_and_exits)
{
	int waiting = served_connect(), queued;

	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	/* The next request must wait for a round. */
	poll(NULL, 0, VERDICT_LIFE_MS + 1);
	served.cmon.delay = 100;
	served_send(waiting, "GET / HTTP/1.0\r\n\r\n");
	kill(served.server, SIGSTOP);
	queued = served_connect();
	served_send(queued, "GET / HTTP/1.0\r\n\r\n");
	kill(served.server, SIGTERM);
	kill(served.server, SIGCONT);
	served_expect(served_receive(waiting), "HTTP/1.1 200 ", "leader");
	served_expect(served_receive(queued), "HTTP/1.1 200 ", "leader");
	ck_assert_int_eq(served_terminate(0), 0);
}

TEST(idle_it_exits_at_once)
{
	int silent;

	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	ck_assert_int_eq(served_terminate(SIGTERM), 0);
	/* A slow client does not keep it. */
	served_start();
	silent = served_connect();
	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	ck_assert_int_eq(served_terminate(SIGINT), 0);
	close(silent);
}

/* The request that finds it outdated is answered by the next process. */
TEST(changed_configuration_makes_it_exit)
{
	int fd;

	served_terminate(SIGTERM);
	scratch_put("cluster.conf", "old", 0644);
	config_watch(served.config, scratch_path("cluster.conf"));
	served_start();
	served_expect(
	    served_query("GET / HTTP/1.0\r\n\r\n"), "HTTP/1.1 200 ", "leader");
	scratch_put("cluster.conf", "newer", 0644);
	poll(NULL, 0, 260); /* it checks four times a second */
	fd = served_connect();
	served_send(fd, "GET / HTTP/1.0\r\n\r\n");
	ck_assert_int_eq(served_terminate(0), 0);
	served.config->watched_count = 0;
	config_watch(served.config, scratch_path("cluster.conf"));
	served_start();
	served_expect(served_receive(fd), "HTTP/1.1 200 ", "leader");
	unlink(scratch_path("cluster.conf"));
	poll(NULL, 0, 260);
	fd = served_connect();
	ck_assert_int_eq(served_terminate(0), 0);
	close(fd);
}

/* One line per change of state, none per answer. */
TEST(only_changes_are_logged)
{
	struct text log = {0};
	char *line, *rest, end = 0;
	double seconds = 0;

	for (int i = 0; i < 3; i++) {
		free(served_query("GET /x HTTP/1.0\r\n\r\n"));
		finish_new_round();
	}
	fake_cmon_reply_status(&served.cmon, "CmonControllerFollower");
	finish_new_round();
	for (int i = 0; i < 20; i++)
		free(served_query("GET / HTTP/1.0\r\n\r\n"));
	ck_assert_int_eq(served_terminate(SIGTERM), 0);
	served_read_log(&log);
	line = strtok_r(log.data, "\n", &rest);
	ck_assert_str_eq(line,
	    "role: leader (leader). Its controller is the leader of the cluster.");
	line = strtok_r(NULL, "\n", &rest);
	ck_assert_ptr_nonnull(line);
	ck_assert_int_eq(
	    sscanf(line,
		"role changed from leader (leader) to follower (follower) after "
		"%lf s. Its controller follows another controller%c",
		&seconds, &end),
	    2);
	ck_assert_int_eq(end, '.');
	ck_assert_double_gt(seconds, 3 * VERDICT_LIFE_MS / 1000.0 - 0.1);
	ck_assert_str_eq(strtok_r(NULL, "\n", &rest), "exiting on SIGTERM");
	ck_assert_ptr_null(strtok_r(NULL, "\n", &rest));
	text_free(&log);
}
