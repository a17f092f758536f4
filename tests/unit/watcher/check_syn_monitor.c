/* Which packets the kernel passes, and when they show that users fail to connect. */
#include "probes/syn_monitor.h"

#include <ctype.h>
#include <netinet/tcp.h>

#include "base/file.h"
#include "handshakes.h"
#include "own_network.h"
#include "parsed.h"

#define USER       "10.9.0.10"
#define STRANGER   "10.9.0.99"
#define MONITOR    "10.0.0.10"
#define UNROUTABLE "10.8.0.10"
#define NODE_A     "10.0.0.102"
#define NODE_B     "10.0.0.103"
#define NEVER      200

static struct syn_monitor syn_monitor;
static bool bars_peers;
static const char *routed_by_peer; /* a client to which another node has a route */

static void
begin(void)
{
	parsed_begin();
	ck_assert_int_eq(
	    parsed_from("[cluster]\nvip = 10.0.0.200, fd00::200\n" NODES), 0);
}

static bool
tick(void)
{
	static struct local_addresses addresses;

	if (routed_by_peer && syn_monitor.route_query.family != AF_UNSPEC &&
	    streq(ADDRESS_TEXT(&syn_monitor.route_query), routed_by_peer))
		syn_monitor_note_route(&syn_monitor, &syn_monitor.route_query);
	ck_assert_int_eq(network_local_addresses(&addresses), 0);
	syn_monitor_tick(&syn_monitor, parsed_cluster, &addresses, bars_peers);
	return syn_monitor.users_fail;
}

/* Both clients try once a second. `admitted` may be NULL. */
static int
seconds_until_users_fail(const char *barred, const char *admitted)
{
	int seconds = 0;

	do {
		handshakes_bar(barred, 443);
		if (admitted)
			handshakes_admit(admitted, 443);
	} while (++seconds < NEVER && !tick());
	return seconds;
}

TEST_CASE(syn_monitor)
{
	tcase_add_checked_fixture(tcase, begin, parsed_end);
}

TEST_EACH(only_headers_of_our_handshakes_pass, 2)
{
	const char *client = _i ? "fd00::10" : USER,
		   *vip = _i ? "fd00::200" : "10.0.0.200";
	AUTO_CLOSE int fd = -1;
	char packet[200];
	struct syn syn;

	if (!handshakes_enter())
		return;
	fd = syn_capture_open(parsed_cluster);
	handshakes_admit(client, 22);
	handshakes_send(client, vip, 443, TH_ACK);
	handshakes_send(client, vip, 443, TH_SYN | TH_RST);
	handshakes_send(client, _i ? "fd00::101" : "10.0.0.101", 443, TH_SYN);
	ck_assert(!syn_capture_read(fd, &syn));
	handshakes_bar(client, 80);
	ck_assert_int_eq(recv(fd, packet, sizeof(packet), 0), 60);
	handshakes_admit(client, 81);
	for (int is_answer = 0; is_answer <= 1; is_answer++) {
		ck_assert(syn_capture_read(fd, &syn));
		ck_assert(streq(ADDRESS_TEXT(&syn.client), client));
		ck_assert_int_eq(syn.port, 81);
		ck_assert_int_eq(syn.is_answer, is_answer);
	}
}

TEST(failures_count_until_they_are_old_or_answered)
{
	if (!handshakes_enter())
		return;
	tick();
	ck_assert_int_eq(seconds_until_users_fail(USER, NULL), 2);
	ck_assert_int_eq(syn_monitor.unroutable_user.family, AF_UNSPEC);
	for (int second = 1; second <= 30; second++)
		ck_assert_int_eq(tick(), second < 30);
	ck_assert_int_eq(seconds_until_users_fail(USER, NULL), 2);
	handshakes_admit(USER, 443);
	ck_assert(!tick());
}

TEST(rejected_users_add_up)
{
	if (!handshakes_enter())
		return;
	tick();
	handshakes_bar(USER, 443);
	ck_assert(!tick());
	handshakes_bar(MONITOR, 443);
	ck_assert(tick());
}

TEST(nodes_are_no_users)
{
	if (!handshakes_enter())
		return;
	tick();
	ck_assert_int_eq(seconds_until_users_fail("10.0.0.102", "10.0.0.103"), NEVER);
	ck_assert_int_eq(seconds_until_users_fail("fe80::1", NULL), NEVER);
	ck_assert(!syn_monitor.last_accept);
}

TEST_EACH(a_stranger_counts_only_while_nobody_gets_in, 2)
{
	const char *stranger = _i ? UNROUTABLE : STRANGER;

	if (!handshakes_enter())
		return;
	routed_by_peer = stranger;
	tick();
	ck_assert_int_eq(seconds_until_users_fail(stranger, USER), NEVER);
	ck_assert_int_eq(seconds_until_users_fail(stranger, NULL), 16);
}

TEST(a_monitor_does_not_mask_a_known_user)
{
	if (!handshakes_enter())
		return;
	tick();
	handshakes_admit(USER, 443);
	ck_assert_int_eq(seconds_until_users_fail(USER, MONITOR), 2);
}

TEST_EACH(a_monitor_does_not_mask_a_missing_route, 2)
{
	const char *user = _i ? "fd08::10" : UNROUTABLE;

	if (!handshakes_enter())
		return;
	bars_peers = true;
	routed_by_peer = user;
	tick();
	handshakes_admit(user, 443);
	ck_assert_int_eq(seconds_until_users_fail(user, MONITOR), 2);
	ck_assert(streq(ADDRESS_TEXT(&syn_monitor.unroutable_user), user));
}

TEST_EACH(a_host_that_a_route_bars_is_no_user, 3)
{
	static const char *const types[] = {"unreachable", "prohibit", "blackhole"};

	if (!handshakes_enter())
		return;
	tick();
	handshakes_admit(USER, 443);
	own_network_ip("route add %s " USER, types[_i]);
	ck_assert_int_eq(seconds_until_users_fail(USER, NULL), NEVER);
	ck_assert_int_eq(syn_monitor.route_query.family, AF_UNSPEC);
}

TEST(a_host_that_no_node_reaches_is_no_user_and_hides_none)
{
	int seconds = 0;

	if (!handshakes_enter())
		return;
	routed_by_peer = UNROUTABLE;
	tick();
	ck_assert_int_eq(seconds_until_users_fail("10.7.0.1", NULL), NEVER);
	do {
		handshakes_bar("10.7.0.1", 443);
		handshakes_bar(UNROUTABLE, 443);
		handshakes_bar("10.7.0.2", 443);
	} while (++seconds < NEVER && !tick());
	ck_assert_int_le(seconds, 4);
	ck_assert_str_eq(ADDRESS_TEXT(&syn_monitor.unroutable_user), UNROUTABLE);
}

TEST(a_redirection_is_no_admission)
{
	if (!handshakes_enter())
		return;
	tick();
	handshakes_admit(USER, 80);
	ck_assert_int_eq(seconds_until_users_fail(USER, NULL), 2);
	ck_assert(!syn_monitor.last_accept);
	parsed_cluster->forwards.at[0] =
	    (struct forward){.listen = 81, .port = 80, .bytes = true};
	handshakes_admit(USER, 80);
	ck_assert(!tick());
}

static void
make_busy(const char *source, int port)
{
	for (int i = 0; i < 5; i++)
		handshakes_admit(source, port);
}

static void
pass(int seconds)
{
	while (seconds-- > 0)
		tick();
}

TEST_EACH(a_client_that_outlasts_the_nodes_counts_unless_it_was_busy, 2)
{
	if (!handshakes_enter())
		return;
	bars_peers = true;
	tick();
	make_busy(USER, 443);
	/* A bond repeats the answer. */
	handshakes_send(USER, "10.0.0.200", 443, TH_SYN | TH_ACK);
	pass(_i ? 31 : 32);
	ck_assert_int_eq(seconds_until_users_fail(USER, NULL), _i ? NEVER : 2);
	pass(3600);
	ck_assert_int_eq(seconds_until_users_fail(USER, NULL), _i ? NEVER : 2);
	handshakes_admit(USER, 443);
	ck_assert_int_eq(seconds_until_users_fail(USER, NULL), 2);
}

/*
 * The letters are handshakes of the nodes a and b, a busy user u, a busy monitor m and
 * a stranger s. Node a is also busy at port 81 as p, and only probes port 80 as q. A
 * capital letter is admitted, and a dot is a pause of 25 s.
 */
static const struct {
	const char *order;
	bool is_closed;
} orders[] = {
    {"abu", true},
    {"uab", true},
    {"abs", true},
    {"aUbu", false},
    {"uBab", false},
    {"sBab", false},
    {"aBbu", false},
    {"aBbs", false},
    {"aMbu", true},
    {"mUBabu", true},
    {"qUBabu", true},
    {"aPpbu", true},
    {"aBu", true},
    {"s..AAABBBabs", true},
    {"a..UUUUBBBBbu", true},
    {"a.a.a.BBBBabs", true},
    {"aAUabu", true},
};

TEST_EACH(a_port_closes_for_all_at_once, COUNT_OF(orders))
{
	static const char letters[] = "abumspq";
	static const char *const sources[] = {
	    NODE_A, NODE_B, USER, MONITOR, STRANGER, NODE_A, NODE_A};
	static const int ports[] = {443, 443, 443, 443, 443, 81, 80};

	if (!handshakes_enter())
		return;
	tick();
	for (size_t i = 0; letters[i]; i++)
		if (!strchr("sq", letters[i]))
			make_busy(sources[i], ports[i]);
	for (const char *at = orders[_i].order; *at; at++) {
		size_t who;

		if (*at == '.') {
			pass(25);
			continue;
		}
		who = (size_t)(strchr(letters, tolower(*at)) - letters);
		(isupper(*at) ? handshakes_admit : handshakes_bar)(
		    sources[who], ports[who]);
	}
	ck_assert_int_eq(
	    seconds_until_users_fail(
		strchr(orders[_i].order, 's') ? STRANGER : USER, NULL) < NEVER,
	    orders[_i].is_closed);
}

TEST(a_flood_is_no_failure_and_hides_no_later_one)
{
	if (!handshakes_enter())
		return;
	tick();
	for (int i = 0; i < 5000; i++)
		handshakes_admit(FORMAT("10.9.%d.%d", i / 250, i % 250 + 1), 443);
	ck_assert(!tick());
	for (int i = 0; i < 2 * SYN_CLIENTS_MAX; i++, tick())
		handshakes_admit(FORMAT("fd00::1:%d", i), 443);
	ck_assert_uint_eq(syn_monitor.count, SYN_CLIENTS_MAX);
	handshakes_admit(USER, 443);
	ck_assert_int_eq(seconds_until_users_fail(USER, MONITOR), 2);
}

TEST(the_filter_follows_the_cluster_file)
{
	if (!handshakes_enter())
		return;
	tick();
	parsed_cluster->forwards.at[0].listen = 82;
	parsed_cluster->settings[0]++;
	tick();
	handshakes_admit(USER, 82);
	tick();
	ck_assert(syn_monitor.last_accept);
	syn_monitor_reset(&syn_monitor);
	ck_assert(!syn_monitor.last_accept);
}
