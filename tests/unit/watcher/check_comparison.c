/*
 * Which findings make the holder cc1 yield to a healthy cc2, and which need a user's
 * proof.
 */
#include "daemon/comparison.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "handshakes.h"
#include "own_network.h"
#include "parsed.h"
#include "skip.h"
#include "daemon/event_writer.h"

#define USER       "10.9.0.10"
#define UNROUTABLE "10.8.0.10"
#define NEVER      60

enum { LOCAL_PATH, UI_OF_CC2, PROXY_OF_CC2, PROXY_OF_CC3, PATHS };

static struct watched now;
static struct applied applied;
static struct heartbeat peer;
static bool peer_has_routes = true;

/* The server of another forward is always up. */
static void
set_servers(const char *cc2, const char *cc3)
{
	static const char row[] = "b,%s,,,,,,,,,,,,,,,,%s,,,,,,,,,,%d,,,,,,,,,,,\n";

	text_clear(&now.report);
	text_addf(&now.report, row, "cc2", "UP", 22);
	text_addf(&now.report, row, "cc2", cc2, 81);
	text_addf(&now.report, row, "cc3", cc3, 81);
}

static void
begin(void)
{
	struct request_path *paths = now.prober.list.at;

	parsed_begin();
	ck_assert_int_eq(parsed_from(VIP NODES), 0);
	applied.cluster = *parsed_cluster;
	applied.self = applied.cluster.nodes;
	now.monitor = (struct vip_monitor)VIP_MONITOR_CLOSED;
	now.settings.peers.at[now.settings.peers.count++] = applied.self[1].address;
	now.network.has_vip = true;
	now.transitions.state = VRRP_MASTER;
	now.liveness = LIVENESS_ANSWERS;
	now.servers = SERVERS_UP;
	set_servers("UP", "DOWN");
	paths[LOCAL_PATH].passes_proxy = true;
	paths[UI_OF_CC2] = (struct request_path){
	    .kind = PATH_TO_NODE, .passes_proxy = true, .node = "cc2", .forward = 81};
	paths[PROXY_OF_CC2].kind = paths[PROXY_OF_CC3].kind = PATH_TO_PROXY;
	now.prober.list.count = PATHS;
	heartbeats_tick(&now.monitor.heartbeats, &applied.cluster, applied.self);
	peer = heartbeats_make_own(&now.monitor.heartbeats);
	peer.sender = 1;
	peer.flags = FLAG_HEALTHY | FLAG_CANDIDATE;
	peer.reached = ENTRY_FORWARD;
}

/* The client, if any, sends an unanswered SYN once a second. */
static int
seconds_until_yield(const char *client)
{
	int seconds = 0;

	do {
		if (client)
			handshakes_bar(client, 443);
		if (peer_has_routes && !(peer.flags & FLAG_ACTIVE))
			peer.route_query =
			    heartbeat_encode_address(&now.syn_monitor.route_query);
		heartbeats_note(
		    &now.monitor.heartbeats, &peer, sizeof(peer), HEARTBEAT_BY_IP);
		comparison_tick(&now, &applied);
	} while (++seconds < NEVER && !now.impairment.withdraws);
	return seconds;
}

static void
become_standby(void)
{
	now.network.has_vip = false;
	now.monitor.holders.hearing = 1;
	peer.flags = FLAG_HEALTHY | FLAG_ACTIVE;
}

TEST_CASE(comparison)
{
	tcase_add_checked_fixture(tcase, begin, parsed_end);
}

TEST(a_barred_client_alone_is_no_defect)
{
	if (!handshakes_enter())
		return;
	ck_assert_int_eq(seconds_until_yield(USER), NEVER);
	ck_assert(now.impairment.is_healthy);
}

TEST_EACH(missing_data_needs_no_proof, 2)
{
	if (!handshakes_enter())
		return;
	if (_i)
		set_servers("DOWN", "DOWN");
	else
		text_addf(&now.report, "proc.leaderless: type=sint value=<1>\n");
	ck_assert_int_eq(seconds_until_yield(NULL), 10);
	ck_assert_int_eq(now.impairment.defect, DEFECT_NO_DATA);
	ck_assert(!now.impairment.failback_defects);
}

TEST(a_template_with_other_backends_is_judged_by_all_servers)
{
	if (!handshakes_enter())
		return;
	text_clear(&now.report);
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	now.servers = SERVERS_DOWN;
	ck_assert_int_eq(seconds_until_yield(NULL), 10);
}

TEST(a_broken_local_path_needs_no_proof)
{
	if (!handshakes_enter())
		return;
	now.prober.states[LOCAL_PATH].fault.stops_browsers = true;
	now.liveness = LIVENESS_UNKNOWN;
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	now.liveness = LIVENESS_ANSWERS;
	ck_assert_int_eq(seconds_until_yield(NULL), 10);
	ck_assert_int_eq(now.impairment.defect, DEFECT_BROKEN_PATH);
}

TEST(lost_frames_need_no_proof_unless_another_node_loses_them)
{
	if (!handshakes_enter())
		return;
	peer.failed[0] = ENTRY_FORWARD;
	now.prober.states[LOCAL_PATH].has_passed = true;
	now.prober.states[PROXY_OF_CC2].fault.is_stalled = true;
	now.prober.states[PROXY_OF_CC3].has_passed = true;
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	now.prober.states[PROXY_OF_CC3].has_passed = false;
	ck_assert_int_eq(seconds_until_yield(NULL), 10);
}

TEST(a_closed_port_needs_proof)
{
	if (!handshakes_enter())
		return;
	peer.failed[0] = ENTRY_FORWARD;
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	ck_assert(now.impairment.is_impaired);
	ck_assert(!watched_prober_facts(&now).is_urgent);
	ck_assert_int_eq(seconds_until_yield(USER), 2);
	ck_assert_int_eq(now.impairment.defect, DEFECT_UNREACHABLE);
}

/* cc1 becomes a standby and then the holder, which cc2 does not reach. */
static void
take_over_unreached(void)
{
	become_standby();
	peer.failed[0] = 0;
	seconds_until_yield(NULL);
	now.network.has_vip = true;
	now.monitor.holders.hearing = 0;
	peer.flags = FLAG_HEALTHY | FLAG_CANDIDATE;
	peer.failed[0] = ENTRY_FORWARD;
}

TEST_EACH(a_holder_at_which_nothing_arrives_needs_no_proof, 2)
{
	if (!handshakes_enter())
		return;
	comparison_tick(&now, &applied);
	/* What an earlier takeover has brought does not count. */
	handshakes_admit(USER, 443);
	take_over_unreached();
	applied.cluster.yield_when_impaired = _i;
	ck_assert_int_eq(seconds_until_yield(NULL), _i ? 16 : NEVER);
	ck_assert(now.impairment.is_impaired);
}

/* The attempt comes before the watcher has noticed the takeover. */
TEST_EACH(any_attempt_shows_that_the_network_delivers, 3)
{
	const char *const clients[] = {USER, "10.0.0.102", "169.254.0.9"};

	if (!handshakes_enter())
		return;
	take_over_unreached();
	handshakes_bar(clients[_i], 443);
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
}

/* The former holder may remember this node's MAC address, which nobody else can learn.
 */
TEST_EACH(a_peer_that_was_answered_counts_only_later, 2)
{
	if (!handshakes_enter())
		return;
	take_over_unreached();
	peer.failed[0] = 0;
	if (_i)
		seconds_until_yield(NULL);
	handshakes_admit("10.0.0.102", 443);
	peer.failed[0] = ENTRY_FORWARD;
	ck_assert_int_eq(seconds_until_yield(NULL), _i ? NEVER : 16);
}

TEST(a_capture_that_does_not_work_shows_nothing)
{
	if (!handshakes_enter())
		return;
	take_over_unreached();
	close_descriptor(&now.syn_monitor.fd);
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
}

TEST(silence_confirms_no_other_defect)
{
	if (!handshakes_enter())
		return;
	take_over_unreached();
	peer.failed[0] = 0;
	now.prober.states[UI_OF_CC2].fault.stops_browsers = true;
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
}

TEST_EACH(a_closed_web_ui_needs_proof, 2)
{
	if (!handshakes_enter())
		return;
	peer.failed[0] = _i ? ENTRY_FORWARD : 0;
	now.prober.states[UI_OF_CC2].fault.stops_browsers = true;
	ck_assert_int_eq(seconds_until_yield(_i ? NULL : USER), NEVER);
	now.prober.states[UI_OF_CC2].users = PATH_USERS_FAIL;
	ck_assert_int_eq(seconds_until_yield(NULL), 1);
}

TEST_EACH(open_connections_stay_unless_the_web_ui_bars_other_proxies_too, 2)
{
	struct heartbeat cc3 = peer;

	if (!handshakes_enter())
		return;
	now.prober.states[UI_OF_CC2].fault.stops_browsers = true;
	now.prober.states[UI_OF_CC2].users =
	    _i ? PATH_NEWCOMERS_FAIL : PATH_USERS_ABSENT;
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	cc3.sender = 2;
	cc3.flags = 0;
	heartbeats_note(&now.monitor.heartbeats, &cc3, sizeof(cc3), HEARTBEAT_BY_IP);
	ck_assert_int_eq(seconds_until_yield(NULL), _i ? 1 : NEVER);
}

TEST(a_missing_route_is_remembered_until_it_is_back)
{
	if (!handshakes_enter())
		return;
	ck_assert_int_eq(seconds_until_yield(UNROUTABLE), 12);
	become_standby();
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	ck_assert_int_eq(now.impairment.defect, DEFECT_NO_ROUTE);
	own_network_ip("route add default dev t0");
	seconds_until_yield(NULL);
	ck_assert(now.impairment.is_healthy);
}

TEST(a_route_that_no_node_has_is_no_defect)
{
	if (!handshakes_enter())
		return;
	peer_has_routes = false;
	ck_assert_int_eq(seconds_until_yield(UNROUTABLE), NEVER);
	ck_assert(now.impairment.is_healthy);
	ck_assert_int_eq(now.impairment.defect, DEFECT_NONE);
}

TEST_EACH(a_route_that_has_moved_nothing_is_forgotten, 2)
{
	if (!handshakes_enter())
		return;
	applied.cluster.yield_when_impaired = _i;
	now.impairment.handovers = (uint8_t)_i;
	if (_i)
		peer.flags = FLAG_CANDIDATE;
	ck_assert_int_eq(seconds_until_yield(UNROUTABLE), NEVER);
	ck_assert_int_eq(now.impairment.defect, DEFECT_NO_ROUTE);
	seconds_until_yield(NULL);
	ck_assert(now.impairment.is_healthy);
}

TEST_EACH(a_standby_tries_the_route_that_the_holder_lacks, 2)
{
	struct address user;

	if (!handshakes_enter())
		return;
	become_standby();
	address_parse(_i ? "fd08::10" : UNROUTABLE, &user);
	peer.unroutable = heartbeat_encode_address(&user);
	seconds_until_yield(NULL);
	ck_assert_int_eq(now.impairment.defect, DEFECT_NO_ROUTE);
	peer.flags = 0;
	seconds_until_yield(NULL);
	ck_assert(now.impairment.is_healthy);
	become_standby();
	own_network_ip("-%d route add default dev t0", _i ? 6 : 4);
	seconds_until_yield(NULL);
	ck_assert(now.impairment.is_healthy);
	ck_assert(!now.impairment.no_user_seconds);
}

TEST_EACH(disabled_servers_move_nothing, 2)
{
	const char *disabled = _i ? "DRAIN" : "MAINT";

	if (!handshakes_enter())
		return;
	set_servers(disabled, "DOWN");
	ck_assert_int_eq(seconds_until_yield(USER), NEVER);
	ck_assert(!now.impairment.is_healthy);
	now.leadership.silences[1] = now.leadership.silences[2] = HEARTBEAT_LIFE;
	set_servers(disabled, disabled);
	ck_assert_int_eq(seconds_until_yield(USER), NEVER);
	set_servers(disabled, "DOWN");
	ck_assert_int_eq(seconds_until_yield(NULL), 10);
}

TEST_EACH(only_a_successor_that_has_admitted_nobody_returns_the_address, 2)
{
	if (!handshakes_enter())
		return;
	peer.flags = FLAG_ACCEPTS_FAILBACK | FLAG_CANDIDATE;
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	if (_i)
		handshakes_admit(USER, 443);
	ck_assert_int_eq(seconds_until_yield(USER), _i ? NEVER : 3);
}

/* Gives this test an empty state directory, in a mount namespace of its own. */
static bool
enter_new_node(void)
{
	if (unshare(CLONE_NEWNS) < 0 ||
	    mount(NULL, "/", NULL, MS_PRIVATE | MS_REC, NULL) < 0 ||
	    mount("none", "/var/lib", "tmpfs", 0, NULL) < 0) {
		skip_test("nothing can be mounted here");
		return false;
	}
	ck_assert_int_eq(mkdir(STATE_DIRECTORY, 0755), 0);
	ck_assert_int_eq(mkdir(EVENT_LOG_DIRECTORY, 0755), 0);
	return true;
}

static bool
is_muted_without_heartbeats(void)
{
	for (int second = 0; second < NEVER; second++)
		comparison_tick(&now, &applied);
	return now.impairment.is_muted;
}

TEST(only_a_holder_that_has_lost_its_cluster_stops_announcing)
{
	if (!handshakes_enter() || !enter_new_node())
		return;
	set_servers("DOWN", "DOWN");
	peer.flags = 0;
	now.leadership.silences[1] = now.leadership.silences[2] = HEARTBEAT_LIFE;
	ck_assert(!is_muted_without_heartbeats());
	ck_assert_int_eq(mknod(JOINED_FILE, S_IFREG | 0644, 0), 0);
	ck_assert(is_muted_without_heartbeats());
	seconds_until_yield(NULL);
	ck_assert(!now.impairment.is_muted);
	/* A node whose watcher is stopped sends no heartbeat, but its check answers. */
	now.leadership.silences[2] = 0;
	ck_assert(!is_muted_without_heartbeats());
}

TEST(a_proxy_whose_peers_were_removed_stands_again_at_once)
{
	if (!handshakes_enter())
		return;
	set_servers("DOWN", "DOWN");
	ck_assert_int_eq(seconds_until_yield(NULL), 10);
	now.settings.peers.count = 0;
	comparison_tick(&now, &applied);
	ck_assert(!now.impairment.withdraws);
}

TEST(a_defective_standby_withdraws_only_if_it_would_preempt)
{
	if (!handshakes_enter())
		return;
	become_standby();
	set_servers("DOWN", "DOWN");
	applied.cluster.preempt = true;
	now.monitor.holder_priority = applied.self->priority + 1;
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	now.monitor.holder_priority = applied.self->priority - 1;
	ck_assert_int_eq(seconds_until_yield(NULL), 1);
}

/* A socket of this type ignores the address that the heartbeat is sent to. */
static struct heartbeat
catch_heartbeat(void)
{
	struct heartbeat sent;
	int pair[2];

	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair), 0);
	now.monitor.adverts = pair[0];
	now.monitor.may_speak = true;
	comparison_tick(&now, &applied);
	close_descriptor(&now.monitor.adverts);
	ck_assert_int_eq(recv(pair[1], &sent, sizeof(sent), 0), sizeof(sent));
	close_descriptor(&pair[1]);
	return sent;
}

TEST(the_peers_learn_whether_a_standby_can_take_over)
{
	if (!handshakes_enter())
		return;
	become_standby();
	now.transitions.state = VRRP_BACKUP;
	ck_assert(catch_heartbeat().flags & FLAG_CANDIDATE);
	now.transitions.state = VRRP_FAULT;
	ck_assert(!(catch_heartbeat().flags & FLAG_CANDIDATE));
}

TEST(the_peers_learn_which_user_has_no_route)
{
	struct heartbeat sent;
	struct address user;

	if (!handshakes_enter())
		return;
	seconds_until_yield(UNROUTABLE);
	sent = catch_heartbeat();
	ck_assert(heartbeat_decode_address(&sent.unroutable, &user));
	ck_assert_str_eq(ADDRESS_TEXT(&user), UNROUTABLE);
}

TEST_EACH(a_standby_answers_only_if_it_has_the_route, 2)
{
	struct heartbeat sent;
	struct address client;

	if (!handshakes_enter())
		return;
	become_standby();
	address_parse(_i ? USER : UNROUTABLE, &client);
	peer.route_query = heartbeat_encode_address(&client);
	seconds_until_yield(NULL);
	ck_assert(now.impairment.is_healthy);
	sent = catch_heartbeat();
	ck_assert_int_eq(heartbeat_decode_address(&sent.route_query, &client), _i);
}

TEST(a_silent_haproxy_offers_no_port_for_probes)
{
	if (!handshakes_enter())
		return;
	now.prober.list.offered = ENTRY_FORWARD;
	ck_assert_int_eq(catch_heartbeat().offered, ENTRY_FORWARD);
	now.liveness = LIVENESS_SILENT;
	ck_assert_int_eq(catch_heartbeat().offered, 0);
}

TEST(a_busy_client_that_meets_the_peers_connection_limit_moves_nothing)
{
	if (!handshakes_enter())
		return;
	peer.failed[0] = ENTRY_FORWARD;
	ck_assert_int_eq(seconds_until_yield(NULL), NEVER);
	for (int i = 0; i < 6; i++)
		handshakes_admit(USER, 443);
	ck_assert_int_eq(seconds_until_yield(USER), NEVER);
}
