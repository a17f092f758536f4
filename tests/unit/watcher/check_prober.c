/*
 * When a request path counts as broken. The test plays HAProxy at the port of one
 * forward, and advances the seconds itself. tests/hosts/cases/request-paths.sh uses the
 * real HAProxy.
 */
#include "probes/prober.h"

#include <linux/filter.h>
#include <poll.h>

#include "base/member.h"
#include "listening.h"
#include "own_network.h"
#include "parsed.h"
#include "descriptors.h"
#include "scratch.h"
#include "tls_server.h"
#include "unit.h"
#include "failover/impairment.h"

#define PASSED      "HTTP/1.1 204 No Content\r\n\r\n"
#define FAILED      "HTTP/1.1 503 Service Unavailable\r\n\r\n"
#define CONFIG      "etc/cmonha-ui/haproxy.cfg"
#define PID_FILE    "run/cmonha-ui/haproxy.pid"
#define SOME_ROUNDS (3 * PROBER_ROUND_SECONDS)
#define CLIENTS_MAX 32
#define TLS_RECORD  0x16 /* the first byte of a handshake */
/* The watcher looks for this line in haproxy.cfg. */
#define PROBED "acl probe dst " PROBE_SOURCE "\n"

static struct prober prober;
static struct applied applied;
static const struct text report;
static const struct heartbeats no_peers;
static struct prober_facts facts;
static struct address proxy;
static int listener;
static SSL_CTX *tls_context;
/* The connections that are accepted, and not answered yet. */
static struct {
	int at[CLIENTS_MAX];
	size_t count;
} waiting;

static void
begin(void)
{
	struct problems problems = {.file = "f"};
	AUTO(text) file = {0};
	int port = 0;

	scratch_empty();
	ck_assert_ptr_null(address_parse(PROBE_SOURCE, &proxy));
	listener = listening_socket(&proxy, &port);
	tls_context = tls_server_context(false);
	/* A probe may have given up before its answer. */
	signal(SIGPIPE, SIG_IGN);
	fcntl(listener, F_SETFL, O_NONBLOCK);
	text_addf(&file, VIP "[ui]\nforward = %d:80\n" NODES, port);
	ck_assert_int_eq(cluster_parse(&file, &applied.cluster, &problems), 0);
	problems_free(&problems);
	applied.self = applied.cluster.nodes;
	scratch_put(CONFIG, PROBED, 0600);
	scratch_put(PID_FILE, FORMAT("%d\n", getpid()), 0644);
	facts = (struct prober_facts){.peers = &no_peers, .report = &report};
	memset(&prober, 0, sizeof(prober));
	prober_open(&prober, scratch);
}

static void
end(void)
{
	FOR_EACH (state, prober.states, prober.list.count) {
		FOR_EACH_OF (probe, state->probes)
			path_probe_end(probe);
		SSL_SESSION_free(state->session);
	}
	close(prober.syn_timer);
	close(prober.events);
	close(listener);
	SSL_CTX_free(tls_context);
	while (waiting.count)
		close(waiting.at[--waiting.count]);
}

static void
let_probes_go_on(void)
{
	struct pollfd events = {.fd = prober.events, .events = POLLIN};

	while (poll(&events, 1, 20) > 0)
		prober_read(&prober);
}

static bool
begins_with_tls(int fd)
{
	char first = 0;

	recv(fd, &first, 1, MSG_PEEK);
	return first == TLS_RECORD;
}

static void
answer_in_tls(int fd, const char *answer)
{
	SSL *tls = SSL_new(tls_context);
	char request[4096];
	int result;

	SSL_set_fd(tls, fd);
	SSL_set_accept_state(tls);
	while ((result = SSL_read(tls, request, sizeof(request))) <= 0 &&
	       SSL_get_error(tls, result) == SSL_ERROR_WANT_READ)
		let_probes_go_on();
	SSL_write(tls, answer, (int)strlen(answer));
	SSL_free(tls);
}

static void
answer_and_close(int fd, const char *answer)
{
	char request[4096];

	if (begins_with_tls(fd)) {
		answer_in_tls(fd, answer);
	} else {
		recv(fd, request, sizeof(request), 0);
		send(fd, answer, strlen(answer), MSG_NOSIGNAL);
	}
	close(fd);
}

/* Plain HTTP at the forward's port is only redirected, and always works here. */
static void
accept_probes(void)
{
	int fd;

	while ((fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK)) >= 0) {
		ck_assert_uint_lt(waiting.count, CLIENTS_MAX);
		if (prober.list.at[0].kind == PATH_HTTP && !begins_with_tls(fd))
			answer_and_close(fd, PASSED);
		else
			waiting.at[waiting.count++] = fd;
	}
}

/*
 * Lets `seconds` pass, and returns how many probes have got `answer`. With NULL the
 * probes are left to wait.
 */
static int
pass(int seconds, const char *answer)
{
	int count = 0;

	for (int i = 0; i < seconds; i++) {
		ck_assert(!prober_tick(&prober, &applied, &facts));
		let_probes_go_on();
		accept_probes();
		for (; answer && waiting.count; count++)
			answer_and_close(waiting.at[--waiting.count], answer);
		let_probes_go_on();
	}
	return count;
}

/*
 * Returns whether a member of the only finding has these words or, with NULL, whether
 * there is no finding.
 */
static bool
finding_has(const char *name, const char *words)
{
	json_auto_t *findings = json_array();

	prober_add_findings(&prober, &facts, findings);
	if (!words)
		return json_array_size(findings) == 0;
	return json_array_size(findings) == 1 &&
	       strstr(member_string(json_array_get(findings, 0), name), words);
}

#define IS_WHOLE() finding_has("text", NULL)

TEST_CASE(prober)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(one_probe_a_round)
{
	ck_assert_int_eq(pass(SOME_ROUNDS, PASSED), 3);
	ck_assert(IS_WHOLE());
}

/* The request path breaks at the worst moment, just after a probe. */
TEST(is_reported_in_time_and_ends)
{
	pass(1, PASSED);
	ck_assert_int_eq(pass(12, FAILED), PROBER_TRIES);
	ck_assert(IS_WHOLE());
	pass(1, FAILED);
	ck_assert(finding_has("text", "is broken (a request ends with status 503)"));
	ck_assert(finding_has("remedy", "restart cmonha-ui-haproxy.service"));
	ck_assert(finding_has("severity", "warning"));
	facts.is_holder = true;
	ck_assert(finding_has("severity", "critical"));
	pass(PROBER_ROUND_SECONDS - PROBER_VERDICT_SECONDS, PASSED);
	ck_assert(IS_WHOLE());
}

TEST(two_failures_and_late_answers_are_nothing)
{
	ck_assert_int_eq(pass(3, FAILED), 2);
	pass(PROBER_ROUND_SECONDS - 3, PASSED);
	ck_assert(IS_WHOLE());
	pass(PROBER_VERDICT_SECONDS - 1, NULL);
	ck_assert_int_eq(pass(2, PASSED), PROBER_TRIES);
	ck_assert(IS_WHOLE());
}

TEST(silence_is_a_fault)
{
	pass(PROBER_ROUND_SECONDS, NULL);
	ck_assert(finding_has("text", "(no TLS handshake is made)"));
}

TEST(an_apply_raises_no_alarm_and_ends_none)
{
	int lock;

	scratch_put("var/lib/cmonha-ui/lock", "", 0600);
	lock = file_lock(scratch_path("var/lib/cmonha-ui/lock"));
	pass(SOME_ROUNDS, FAILED);
	ck_assert(IS_WHOLE());
	close(lock);
	pass(PROBER_ROUND_SECONDS, FAILED);
	ck_assert(finding_has("text", "503"));
	lock = file_lock(scratch_path("var/lib/cmonha-ui/lock"));
	scratch_put(CONFIG, "# changed\n" PROBED, 0600);
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, FAILED), 0);
	close(lock);
	ck_assert_int_eq(pass(1, FAILED), 1);
	ck_assert(finding_has("text", "503"));
}

TEST_RANGE(probes_begin_as_soon_as_an_apply_has_ended, 1, PROBER_ROUND_SECONDS)
{
	int lock;

	scratch_put("var/lib/cmonha-ui/lock", "", 0600);
	lock = file_lock(scratch_path("var/lib/cmonha-ui/lock"));
	ck_assert_int_eq(pass(_i, PASSED), 0);
	close(lock);
	ck_assert_int_eq(pass(1, PASSED), 1);
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS - 1, PASSED), 0);
}

TEST(a_stopped_or_hung_haproxy_has_its_own_finding)
{
	facts.is_proxy_silent = true;
	pass(PROBER_ROUND_SECONDS, FAILED);
	ck_assert(IS_WHOLE());
	facts.is_proxy_silent = false;
	unlink(scratch_path(PID_FILE));
	pass(PROBER_ROUND_SECONDS, FAILED);
	ck_assert(IS_WHOLE());
}

/* The probes would be forwarded to a web UI like users' requests. */
TEST(an_older_template_gets_no_probes)
{
	scratch_put(CONFIG, "frontend cmonha_ui_81\n", 0600);
	ck_assert_int_eq(pass(SOME_ROUNDS, FAILED), 0);
	ck_assert(IS_WHOLE());
}

TEST(a_file_that_is_not_loaded_gets_no_probes)
{
	AUTO(text) info = {0};

	facts.report = &info;
	scratch_put(CONFIG, "\tdescription cmonha-ui cc1 00b2\n" PROBED, 0600);
	text_addf(&info, "Name: HAProxy\ndescription: cmonha-ui cc1 00a1\n");
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, PASSED), 0);
	text_clear(&info);
	text_addf(&info, "Name: HAProxy\ndescription: cmonha-ui cc1 00b2\n");
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, PASSED), 1);
}

TEST(only_silence_blames_the_login_service)
{
	const struct request_path path = {
	    .owner = SERVICE_HAPROXY, .helper = SERVICE_LOGIN};
	const struct path_probe waits = {.stage = STAGE_ASKED, .is_open = true};
	const struct path_probe others[] = {{.stage = STAGE_HANDSHAKE, .is_open = true},
	    {.stage = STAGE_ASKED},
	    {.stage = STAGE_ANSWERED, .status = PROBE_STATUS_BYPASSED},
	    {.stage = STAGE_ANSWERED, .status = 502}};
	struct path_probe probes[PROBER_TRIES] = {waits, waits, waits};

	ck_assert(path_fault_find(&path, probes, PROBER_TRIES).is_login_silent);
	FOR_EACH_OF (other, others) {
		probes[1] = *other;
		ck_assert(
		    !path_fault_find(&path, probes, PROBER_TRIES).is_login_silent);
	}
}

/*
 * Replaces the list by one path, to cc2. The test listens at the virtual IP, and not at
 * cc2's own address.
 */
static struct heartbeats *
probe_peer(void)
{
	static struct heartbeats peers;
	struct request_path *path = prober.list.at;

	pass(PROBER_ROUND_SECONDS, PASSED);
	*path = (struct request_path){.kind = PATH_TO_PROXY,
	    .owner = SERVICES,
	    .peer = 1,
	    .entry = ENTRY_FORWARD,
	    .port = path->port,
	    .vip = proxy,
	    .vip_port = path->port};
	address_parse("127.0.0.2", &path->address);
	prober.list.count = 1;
	peers = (struct heartbeats){.count = 2, .at[1].offered = ENTRY_FORWARD};
	facts.peers = &peers;
	return &peers;
}

TEST_EACH(the_holder_is_probed_at_the_virtual_ip, 2)
{
	struct heartbeats *peers = probe_peer();

	peers->at[1].passed[0] = ENTRY_FORWARD;
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, PASSED), 0);
	peers->at[1].flags = FLAG_ACTIVE;
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, PASSED), 1);
	if (_i)
		facts.is_holder = true;
	else
		peers->at[1].passed[0] = 0;
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, PASSED), 0);
}

/* This node has just handed the address over, or a peer has just reached it. */
TEST_EACH(the_first_probe_of_the_virtual_ip_comes_early, 2)
{
	struct heartbeats *peers = probe_peer();

	peers->at[1].flags = FLAG_ACTIVE;
	facts.is_holder = _i;
	peers->at[1].passed[0] = _i ? ENTRY_FORWARD : 0;
	ck_assert_int_eq(pass(PROBER_VERDICT_SECONDS + 1, PASSED), 0);
	facts.is_holder = false;
	peers->at[1].passed[0] = ENTRY_FORWARD;
	ck_assert_int_eq(pass(1, PASSED), 1);
	ck_assert_int_eq(pass(SOME_ROUNDS, PASSED), 3);
}

TEST(a_stall_at_another_proxy_is_a_loss_of_frames)
{
	probe_peer();
	prober.list.at[0].address = proxy;
	prober.list.count = 1;
	pass(SOME_ROUNDS, NULL);
	ck_assert(prober_loses_large_frames(&prober));
	ck_assert(finding_has("remedy", "check the MTU"));
}

TEST(another_node_that_keeps_failing_gets_no_retries)
{
	struct heartbeats *peers = probe_peer();

	peers->at[1].passed[0] = ENTRY_FORWARD;
	peers->at[1].flags = FLAG_ACTIVE;
	ck_assert_int_eq(pass(2 * PROBER_ROUND_SECONDS, FAILED), 6);
	ck_assert_int_eq(pass(5 * PROBER_ROUND_SECONDS, FAILED), 5);
	ck_assert_int_eq(pass(4 * PROBER_ROUND_SECONDS, FAILED), 2);
	facts.is_urgent = true;
	ck_assert_int_eq(pass(PROBER_VERDICT_SECONDS + 1, FAILED), 1);
	facts.is_urgent = false;
	ck_assert_int_eq(pass(SOME_ROUNDS, PASSED), 1);
	ck_assert_int_eq(pass(SOME_ROUNDS, PASSED), 3);
}

TEST_RANGE(a_barred_probe_ends_before_its_syn_is_repeated, 1, 3)
{
	struct sock_fprog drop = {1, &(struct sock_filter)BPF_STMT(BPF_RET, 0)};

	if (!own_network_enter())
		return;
	end();
	begin();
	probe_peer();
	prober.list.at[0].address = proxy;
	prober.states[0].failed_rounds = _i;
	ck_assert_int_eq(
	    setsockopt(listener, SOL_SOCKET, SO_ATTACH_FILTER, &drop, sizeof(drop)), 0);
	pass(1, NULL);
	/* The timer runs by the real clock, which only another program has. */
	ck_assert_int_eq(system("sleep 0.7"), 0);
	let_probes_go_on();
	ck_assert_int_eq(prober.states[0].probes[0].is_open, _i == 1);
	pass(PROBER_VERDICT_SECONDS, NULL);
	ck_assert_str_eq(prober.states[0].fault.why, "a connection gets no answer");
}

TEST_EACH(the_holder_probes_no_more_than_a_standby, 2)
{
	struct request_path *at = prober.list.at;

	pass(PROBER_ROUND_SECONDS, PASSED);
	at[2] = at[0] = at[1];
	at[0].is_only_part = at[1].is_holders_part = at[2].is_holder_only = true;
	at[1].parts[0] = 1;
	at[2].parts[0] = 2;
	prober.list.count = 3;
	facts.is_holder = _i;
	ck_assert_int_eq(pass(SOME_ROUNDS, PASSED), 3);
	pass(PROBER_ROUND_SECONDS, FAILED);
	ck_assert_int_eq(prober.states[0].failed_rounds, 1);
	ck_assert_int_eq(prober_judge_proxy(&prober, &facts), PATHS_BROKEN);
}

TEST(a_virtual_ip_without_a_route_accuses_nobody)
{
	struct heartbeats *peers;

	if (!own_network_enter())
		return;
	end();
	begin();
	peers = probe_peer();
	peers->at[1].passed[0] = ENTRY_FORWARD;
	peers->at[1].flags = FLAG_ACTIVE;
	prober.list.at[0].address = proxy;
	address_parse("10.7.0.200", &prober.list.at[0].vip);
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, PASSED), 1);
}

TEST(a_failed_read_is_repeated)
{
	descriptors_exhaust();
	prober_tick(&prober, &applied, &facts);
	descriptors_restore();
	ck_assert_int_gt(pass(PROBER_ROUND_SECONDS, PASSED), 0);
}

TEST(paths_are_kept_while_the_file_is_unreadable)
{
	pass(PROBER_ROUND_SECONDS, PASSED);
	unlink(scratch_path(CONFIG));
	ck_assert_int_eq(mkdir(scratch_path(CONFIG), 0755), 0);
	ck_assert_int_gt(pass(PROBER_ROUND_SECONDS, PASSED), 0);
	rmdir(scratch_path(CONFIG));
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, PASSED), 0);
}

TEST(probes_begin_when_the_node_becomes_known)
{
	applied.self = NULL;
	ck_assert_int_eq(pass(PROBER_ROUND_SECONDS, PASSED), 0);
	applied.self = applied.cluster.nodes;
	ck_assert_int_gt(pass(PROBER_ROUND_SECONDS, PASSED), 0);
}
