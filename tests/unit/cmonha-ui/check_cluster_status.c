/*
 * The cluster as its nodes report it: what is wrong across nodes, how it is printed,
 * and that silent nodes delay nobody.
 */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/member.h"
#include "cli/cluster_status.h"
#include "fake_cmon.h"
#include "overview/view.h"
#include "own_network.h"
#include "reported.h"
#include "unit.h"

#define NODES  16
#define SILENT 5

/* The ends of lines: what to do. */
#define NO_DATA ": if this lasts longer than an election, run \"cmonha-ui verify\"\n"
#define START   "run \"systemctl start cmon\""
#define RESTART "run \"systemctl restart cmon\""
#define SWITCH                                                                         \
	"; if the primary is lost and you have a secondary, follow \"Switch to the secondary\" in cmonha-ui-tasks(7)"
#define PORT     "; if cmon runs, set rpc_port in [check] to its TLS port"
#define STARTING "; cmon may still be starting"
#define GALERA   ", and after a power cut its Galera database may need a manual bootstrap"
#define VIP      ": see \"journalctl -u cmonha-ui-keepalived\" on the proxies\n"
#define RELOAD                                                                         \
	": if this persists, run \"systemctl reload cmonha-ui-haproxy\" on that proxy\n"

#define LOOK_AT(node)                                                                  \
	": check that " node                                                           \
	" and its health check are running, and that port 0 is open; if it is gone for good, follow \"Replace a dead node\" in cmonha-ui-tasks(7)"

static json_t *judged;

static void
end(void)
{
	json_decref(judged);
	judged = NULL;
	reported_end();
}

/* All problems, a line each. */
static void
expect(enum severity severity, const char *wanted)
{
	struct text lines = {0};
	json_t *problem;
	size_t i;

	json_decref(judged);
	judged = reported_judgement();
	json_array_foreach (json_object_get(judged, "problems"), i, problem)
		text_addf(&lines, "%s: %s\n",
		    json_string_value(json_object_get(problem, "severity")),
		    json_string_value(json_object_get(problem, "text")));
	ck_assert_str_eq(text_string(&lines), wanted);
	ck_assert_int_eq(finding_severity(judged), severity);
	text_free(&lines);
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, reported_begin, end);
}

TEST(well)
{
	reported_all_is_well();
	expect(SEVERITY_OK, "");
}

TEST(no_leader)
{
	reported_all_is_well();
	reported_answer(0, false, false, "");
	expect(SEVERITY_CRITICAL,
	    "critical: no backend is available: users reach no leader" NO_DATA);
}

TEST(lost_majority)
{
	FOR_EACH (node, reported_cluster->nodes, reported_cluster->node_count)
		node->roles |= NODE_CONTROLLER;
	reported_answer(0, false, true, ",\"claim\":\"follower\"");
	reported_unknown(1, "unknown", "refused");
	reported_unknown(2, "unknown", "refused");
	expect(SEVERITY_CRITICAL,
	    "critical: no backend is available: the majority is lost, since cmon on cc2 is stopped, "
	    "cmon on cc3 is stopped: on cc2, cc3, " START STARTING GALERA "\n");
	/* A controller in the middle of an election is running. */
	reported_unknown(1, "unknown", "try-again");
	expect(SEVERITY_CRITICAL,
	    "critical: no backend is available: cmon on cc2 is not usable (try-again), "
	    "cmon on cc3 is stopped: if this lasts longer than an election, on cc3, " START
	    "\n");
}

/* The reasons of the controllers; NULL for a node that is dead. */
static const struct {
	size_t controllers;
	const char *mode, *reasons[3], *remedy;
} failures[] = {
    {3, "ha", {"time-out", "follower", "follower"},
	"if this lasts longer than an election, on cc1, " RESTART},
    {3, "ha", {"follower", "time-out", "refused"},
	"on cc3, " START "; on cc2, " RESTART STARTING GALERA},
    {3, "ha", {"follower", "refused", NULL},
	"on cc2, " START STARTING GALERA "; bring cc3 back"},
    {3, "ha", {"follower", "time-out", NULL}, "on cc2, " RESTART "; bring cc3 back"},
    {3, "pool", {"time-out", "no-answer", NULL},
	"on cc2, " RESTART "; on cc1, " RESTART "; bring cc3 back"},
    {3, "pool", {"refused", NULL, NULL},
	"on cc1, " START STARTING "; bring cc2, cc3 back"},
    {3, "ha", {"follower", NULL, NULL},
	"check that the nodes that do not answer run, and that port 0 is open between all nodes" OR_FULL_TRACKING},
    {1, "single", {"time-out", "not-a-controller", NULL}, "on cc1, " RESTART SWITCH},
    {1, "single", {NULL, "not-a-controller", NULL}, "bring cc1 back" SWITCH},
    {1, "single", {"ui-down", "not-a-controller", NULL},
	"on cc1, run \"systemctl restart cmon-proxy\""},
};

TEST_EACH(each_controller_gets_its_cure, COUNT_OF(failures))
{
	for (size_t i = 0; i < 3; i++) {
		const char *reason = failures[_i].reasons[i];

		if (i >= failures[_i].controllers)
			reported_cluster->nodes[i].roles = NODE_PROXY;
		if (!reason) {
			reported_silence(i, "no answer");
			continue;
		}
		reported_unknown(
		    i, streq(reason, "follower") ? reason : "unknown", reason);
		json_object_set_new(reported_answers[i].status, "controller",
		    json_pack("{s:s}", "mode", failures[_i].mode));
	}
	judged = reported_judgement();
	ck_assert_str_eq(
	    member_string(json_array_get(member(judged, "problems"), 0), "remedy"),
	    failures[_i].remedy);
}

/* The mode that stopped controllers report after a boot, and the remedy. */
static const struct {
	size_t controllers;
	const char *mode, *remedy;
} stopped[] = {
    {3, "unknown", "on cc1, cc2, cc3, " START STARTING GALERA PORT},
    {3, "pool", "on cc1, cc2, cc3, " START STARTING PORT},
    {1, "single", "on cc1, " START STARTING PORT SWITCH},
};

TEST_EACH(stopped_controllers_are_started, COUNT_OF(stopped))
{
	for (size_t i = 0; i < 3; i++) {
		reported_unknown(i, "unknown", "refused");
		json_object_set_new(
		    reported_answers[i].status, "leader", json_object());
		json_object_set_new(reported_answers[i].status, "controller",
		    json_pack("{s:s}", "mode", stopped[_i].mode));
		if (i >= stopped[_i].controllers)
			reported_cluster->nodes[i].roles = NODE_PROXY;
	}
	judged = reported_judgement();
	ck_assert_str_eq(
	    member_string(json_array_get(member(judged, "problems"), 0), "remedy"),
	    stopped[_i].remedy);
}

TEST(comments_are_no_difference)
{
	for (size_t i = 0; i < 3; i++)
		reported_answer(i, i == 0, i == 1, ",\"settings\":\"s\"");
	json_object_set_new(reported_answers[2].status, "checksum", json_string("b"));
	expect(SEVERITY_OK, "");
	json_object_set_new(reported_answers[2].status, "settings", json_string("t"));
	json_decref(judged);
	judged = reported_judgement();
	ck_assert_int_eq(finding_severity(judged), SEVERITY_WARNING);
}

/* As --json prints them. */
static void
expect_notes(const char *expected)
{
	json_auto_t *shown = cluster_status_make_json(judged);
	AUTO_FREE char *notes = json_dumps(json_object_get(shown, "notes"), 0);

	ck_assert_str_eq(notes, expected);
}

TEST(drained_node_may_be_silent)
{
	reported_all_is_well();
	reported_answer(0, true, false, ",\"drained_peers\":[\"cc3\"]");
	reported_silence(2, "no answer in time");
	expect(SEVERITY_OK, "");
	expect_notes("[\"cc3: is drained, and does not answer\"]");
	reported_answer(0, true, false, ",\"drained_peers\":[\"cc2\"]");
	expect(SEVERITY_WARNING, "warning: cc3: no answer in time" LOOK_AT("cc3") "\n");
}

TEST(two_leaders)
{
	reported_all_is_well();
	reported_answer(2, true, false, "");
	expect(SEVERITY_CRITICAL,
	    "critical: 2 nodes are leaders: if this persists, restart cmon on the earlier leader, the one that \"cmonha-ui history\" shows leading before the other\n");
	/* With show = any several nodes have users. */
	reported_cluster->show = SHOW_ANY;
	expect(SEVERITY_OK, "");
}

/* One cause, one line: not what each of them says of itself. */
TEST(rivals)
{
	reported_all_is_well();
	for (size_t i = 0; i < 2; i++) {
		reported_unknown(i, "leader", "two-leaders");
		json_object_set_new(reported_answers[i].status, "problems",
		    json_pack("[{s:s, s:s}]", "kind", "controller", "text", "rival"));
	}
	reported_answer(2, false, true, "");
	expect(SEVERITY_CRITICAL,
	    "critical: two controllers say that they lead, so no backend is available "
	    "(cc1, cc2): if this persists, restart cmon on the earlier leader, the one that \"cmonha-ui history\" shows leading before the other\n");
}

/* Every controller of a pool serves, and none leads. */
TEST(pool)
{
	reported_pool();
	expect(SEVERITY_OK, "");
}

TEST(vip_on_none_and_on_two)
{
	reported_all_is_well();
	reported_answer(2, false, true, "");
	expect(SEVERITY_CRITICAL,
	    "critical: 2 nodes have the virtual IP 10.0.0.200: cc2, cc3" VIP);
	reported_answer(1, false, false, "");
	reported_answer(2, false, false, "");
	expect(SEVERITY_CRITICAL,
	    "critical: no node that answers has the virtual IP 10.0.0.200" VIP);
}

#define SERVERS(name)                                                                  \
	",\"haproxy\":{\"servers\":[{\"name\":\"" name "\",\"state\":\"up\"},"         \
	"{\"name\":\"" name                                                            \
	"\",\"state\":\"up\"},{\"name\":\"cc2\",\"state\":\"down\"}]}"

TEST(users_are_sent_elsewhere)
{
	reported_all_is_well();
	reported_answer(2, false, false, SERVERS("cc1"));
	expect(SEVERITY_OK, "");
	reported_answer(2, false, false, SERVERS("cc2"));
	expect(SEVERITY_CRITICAL,
	    "critical: HAProxy of cc3 sends users to cc2, which reports that it "
	    "cannot serve users" RELOAD);
}

/* The leader's check refuses this machine, but not the proxies. */
TEST(silent_leader_is_shown)
{
	reported_all_is_well();
	reported_silence(0, "refused");
	expect(SEVERITY_CRITICAL,
	    "critical: no backend is available: cc1 is unreachable" NO_DATA
	    "warning: cc1: refused" LOOK_AT("cc1") "\n");
	reported_answer(2, false, false, SERVERS("cc1"));
	expect(SEVERITY_WARNING, "warning: cc1: refused" LOOK_AT("cc1") "\n");
}

/* Each forward has its own servers. */
TEST(servers_are_listed_once)
{
#define UP(name) "{\"name\":\"" name "\",\"state\":\"up\",\"recent\":1}"
	json_t *status = json_loads("{\"haproxy\":{\"servers\":[" UP("cc1") "," UP(
					"cc2") "," UP("cc1") "," UP("cc2") "]}}",
	    0, NULL);
	json_t *row = view_make_row(status);

	ck_assert_str_eq(json_string_value(json_object_get(row, "users")), "cc1,cc2");
	json_decref(row);
	json_decref(status);
}

TEST(files_and_versions_differ)
{
	reported_all_is_well();
	json_object_set_new(reported_answers[1].status, "checksum", json_string("b"));
	json_object_set_new(reported_answers[2].status, "version", json_string("2"));
	expect(SEVERITY_WARNING,
	    "warning: the applied cluster files differ: cc1 a, cc2 b, cc3 a: " REMEDY_DIFFERENCE
	    "\n"
	    "warning: the versions differ: cc1 1, cc2 1, cc3 2: upgrade the older nodes\n");
}

TEST(registration_differs)
{
	reported_all_is_well();
	member_set_string(reported_answers[0].status, "registration", "open");
	member_set_string(reported_answers[2].status, "registration", "open");
	expect(SEVERITY_OK, "");
	member_set_string(reported_answers[1].status, "registration", "closed");
	expect(SEVERITY_WARNING,
	    "warning: anybody can still register as the administrator of the web UI on "
	    "cc1, cc3: run \"ccmgradm adduser\" there\n");
}

/* A warning alone; what is critical comes first whichever was found first. */
TEST(silent_node_and_problems_of_nodes)
{
	reported_all_is_well();
	reported_silence(2, "no answer in time");
	reported_answer(
	    1, false, true, ",\"problems\":[{\"text\":\"full \\u001b[2J disk|\"}]");
	expect(SEVERITY_WARNING,
	    "warning: cc2: full ?[2J disk|\nwarning: cc3: no answer in time" LOOK_AT(
		"cc3") "\n");
	reported_answer(0, true, true, SERVERS("cc2"));
	expect(SEVERITY_CRITICAL,
	    "critical: 2 nodes have the virtual IP 10.0.0.200: cc1, cc2" VIP
	    "critical: HAProxy of cc1 sends users to cc2, which reports that it "
	    "cannot serve users" RELOAD
	    "warning: cc2: full ?[2J disk|\nwarning: cc3: no answer in time" LOOK_AT(
		"cc3") "\n");
}

/* Answers of another program, or of a hostile one. */
TEST(strange_answers)
{
	static const char *const texts[] = {"{}",
	    "{\"role\":7,\"reason\":[],\"shown\":\"true\",\"vips\":{},\"haproxy\":3,"
	    "\"problems\":[1,{}]}",
	    "{\"vips\":[1,{\"address\":2,\"here\":true}],\"haproxy\":{\"servers\":["
	    "null,{\"name\":\"nobody\",\"state\":\"up\"}]}}"};
	struct text table = {0};

	for (size_t i = 0; i < 3; i++)
		reported_answers[i].status = json_loads(texts[i], 0, NULL);
	judged = reported_judgement();
	ck_assert_int_eq(finding_severity(judged), SEVERITY_CRITICAL);
	cluster_status_add_table(&table, judged);
	ck_assert_ptr_nonnull(strstr(table.data, "critical: no backend is available"));
	text_free(&table);
}

TEST(table)
{
	struct text text = {0};

	reported_all_is_well();
	reported_answer(0, true, true, SERVERS("cc1"));
	member_set_bool(member(reported_answers[0].status, "haproxy"), "answers", true);
	reported_answer(
	    1, false, false, ",\"service\":{\"served\":true,\"measuring\":true}");
	reported_silence(2, "no answer in time");
	judged = reported_judgement();
	cluster_status_add_table(&text, judged);
	ck_assert_str_eq(text.data,
	    "users: served\nleader: cc1\n"
	    "NODE  ROLE      REASON    VIRTUAL IP  BACKENDS IN USE  VERSION\n"
	    "cc1   leader    leader    10.0.0.200  idle             1\n"
	    "cc2   follower  follower  -           -                1\n"
	    "cc3   no answer in time\n"
	    "warning: cc3: no answer in time" LOOK_AT("cc3") "\n");
	text_free(&text);
}

TEST(note_has_one_severity)
{
	AUTO(text) text = {0};

	reported_all_is_well();
	reported_answer(0, true, false,
	    ",\"notes\":[{\"text\":\"a warning: b:3: warning: c\","
	    "\"place\":\"a warning: b:3:\",\"reason\":\"c\"},{\"text\":\"d\",\"remedy\":\"e\"}]");
	judged = reported_judgement();
	cluster_status_add_table(&text, judged);
	ck_assert_ptr_nonnull(strstr(
	    text.data, "\nnote: cc1: a warning: b:3: c\nnote: cc1: d: on cc1, e\n"));
	expect_notes("[\"cc1: a warning: b:3: warning: c\", \"cc1: d: on cc1, e\"]");
}

TEST(shared_note_is_printed_once)
{
	AUTO(text) text = {0};

	reported_all_is_well();
	reported_answer(0, true, false, ",\"notes\":[{\"text\":\"a\"}]");
	reported_answer(
	    1, false, true, ",\"notes\":[{\"text\":\"a\",\"remedy\":\"b\"}]");
	reported_answer(2, false, false, ",\"notes\":[{\"text\":\"a\"}]");
	judged = reported_judgement();
	cluster_status_add_table(&text, judged);
	ck_assert_str_eq(strstr(text.data, "note: "),
	    "note: cc1, cc3: a\nnote: cc2: a: on cc2, b\nstatus: OK\n");
	expect_notes("[\"cc1: a\", \"cc2: a: on cc2, b\", \"cc3: a\"]");
}

TEST(monitoring_plugin)
{
	struct text text = {0};

	reported_all_is_well();
	judged = reported_judgement();
	cluster_status_add_plugin(&text, judged);
	ck_assert_str_eq(
	    text.data, "CMONHA OK: 3 nodes | nodes_answering=3;;;0;3 problems=0;;;0\n");
	text_clear(&text);
	json_decref(judged);
	reported_answer(1, false, true, ",\"problems\":[{\"text\":\"a|b\"}]");
	judged = reported_judgement();
	cluster_status_add_plugin(&text, judged);
	ck_assert_str_eq(text.data,
	    "CMONHA WARNING: cc2: a/b | nodes_answering=3;;;0;3 problems=1;;;0\n");
	text_free(&text);
}

TEST(plugin_has_each_sentence_once)
{
	AUTO(text) text = {0};

	for (size_t at = 0; finding_kind(at); at++) {
		json_auto_t *problems = json_array();

		finding_add(problems, finding_kind(at), "mend it", "it fails");
		reported_all_is_well();
		FOR_EACH (answer, reported_answers, 3) {
			json_object_set(answer->status, "problems", problems);
			json_object_set_new(answer->status, "notes",
			    json_pack("[{s:s}]", "text", "it is odd"));
		}
		json_decref(judged);
		judged = reported_judgement();
		text_clear(&text);
		cluster_status_add_plugin(&text, judged);
		ck_assert_msg(
		    strstr(text.data, "cc1, cc2, cc3: it fails: ") &&
			strstr(text.data, "mend it; cc1, cc2, cc3: it is odd | ") &&
			strstr(text.data, " problems=3;"),
		    "%s", text.data);
	}
}

TEST(plugin_has_each_remedy_once)
{
	AUTO(text) text = {0};

	reported_all_is_well();
	reported_answer(0, true, false, SERVERS("cc2"));
	reported_answer(2, false, false, SERVERS("cc2"));
	judged = reported_judgement();
	cluster_status_add_plugin(&text, judged);
	ck_assert_msg(
	    strstr(text.data,
		"on that proxy; HAProxy of cc3 sends users to cc2, which reports that it cannot serve users | "),
	    "%s", text.data);
}

/* One connection after the other on any of the listeners, until it is killed. */
static void
serve(struct pollfd *listeners, nfds_t count, const char *response)
{
	for (;;) {
		poll(listeners, count, -1);
		for (nfds_t i = 0; i < count; i++) {
			char request[1024];
			int fd;

			if (!(listeners[i].revents & POLLIN))
				continue;
			fd = accept(listeners[i].fd, NULL, NULL);
			if (read(fd, request, sizeof(request)) > 0 &&
			    write(fd, response, strlen(response)) > 0)
				close(fd);
		}
	}
}

/* 16 nodes, of which five accept connections (the kernel does) and say nothing. */
TEST(silent_nodes_delay_nobody)
{
	struct pollfd listeners[NODES];
	int port = 0;
	clock_ms_t start;
	pid_t child;

	/* Elsewhere somebody may have the port at one of the addresses. */
	if (geteuid() == 0 && !own_network_enter())
		return;
	reported_cluster->node_count = NODES;
	for (int i = 0; i < NODES; i++) {
		struct node *node = &reported_cluster->nodes[i];
		char address[ADDRESS_TEXT_MAX];

		snprintf(address, sizeof(address), "127.0.0.%d", i + 1);
		snprintf(node->name, sizeof(node->name), "n%d", i);
		address_parse(address, &node->address);
		listeners[i] = (struct pollfd){
		    .fd = fake_cmon_listen(address, &port), .events = POLLIN};
	}
	reported_cluster->check_port = port;
	child = fork();
	if (child == 0)
		serve(listeners, NODES - SILENT,
		    "HTTP/1.0 200 OK\r\nContent-Length: 17\r\n\r\n{\"role\":\"leader\"}");
	start = clock_now();
	query_nodes(reported_cluster, 1000, -1, reported_answers);
	/* They share one limit. */
	ck_assert_int_lt(clock_now() - start, 2000);
	kill(child, SIGKILL);
	waitpid(child, NULL, 0);
	for (int i = 0; i < NODES; i++) {
		ck_assert_int_eq(
		    reported_answers[i].status != NULL, i < NODES - SILENT);
		if (i >= NODES - SILENT)
			ck_assert(starts_with(reported_answers[i].fault,
			    "no answer in time on 127.0.0."));
		close(listeners[i].fd);
	}
}

static const struct {
	const char *response;
	const char *fault;
} bad[] = {
    {"HTTP/1.0 403 Forbidden\r\n\r\n",
	"this machine is not in \"allow\" of its cluster file"},
    {"HTTP/1.0 404 Not Found\r\n\r\n", "HTTP status 404"},
    {"HTTP/1.0 200 OK\r\n\r\n[]", "its answer is not that of cmonhachk"},
    {"HTTP/1.0 200 OK\r\n\r\n{", "its answer is not that of cmonhachk"},
};

TEST_EACH(bad_answers_have_a_reason, COUNT_OF(bad))
{
	struct pollfd listener = {.events = POLLIN};
	pid_t child;

	reported_cluster->node_count = 1;
	address_parse("127.0.0.1", &reported_cluster->nodes[0].address);
	listener.fd = fake_cmon_listen("127.0.0.1", &reported_cluster->check_port);
	child = fork();
	if (child == 0)
		serve(&listener, 1, bad[_i].response);
	query_nodes(reported_cluster, 5000, -1, reported_answers);
	kill(child, SIGKILL);
	waitpid(child, NULL, 0);
	close(listener.fd);
	ck_assert_ptr_null(reported_answers[0].status);
	ck_assert_str_eq(reported_answers[0].fault, bad[_i].fault);
}

/* A node says how bad its problem is, and the cluster may know the cause of another. */
TEST(records_of_nodes)
{
	reported_all_is_well();
	reported_answer(2, false, false,
	    ",\"problems\":[{\"kind\":\"refused\",\"text\":\"403\"},{\"kind\":\"new\","
	    "\"severity\":\"critical\",\"text\":\"it burns\",\"remedy\":\"run\"}]");
	expect(SEVERITY_CRITICAL,
	    "critical: cc3: it burns: on cc3, run\nwarning: cc3: 403\n");
	json_object_set_new(reported_answers[2].status, "checksum", json_string("b"));
	expect(SEVERITY_CRITICAL,
	    "critical: cc3: it burns: on cc3, run\n"
	    "warning: the applied cluster files differ: cc1 a, cc2 a, cc3 b: " REMEDY_DIFFERENCE
	    "\n");
}

TEST(pool_without_a_web_ui)
{
	reported_pool();
	for (size_t i = 0; i < 3; i++) {
		json_t *down = json_pack("{s:b, s:s, s:{s:b}}", "shown", false,
		    "reason", "ui-down", "web_ui", "has_data", true);

		json_object_update(reported_answers[i].status, down);
		json_decref(down);
	}
	expect(SEVERITY_CRITICAL,
	    "critical: no backend is available: the web UI on cc1 is down, the web UI on cc2 is down, the web UI on cc3 is down: on cc1, cc2, cc3, run \"systemctl restart cmon-proxy\"\n");
}
