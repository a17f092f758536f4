#include "cli/node_status.h"
#include "cluster/finding.h"

#include <arpa/inet.h>
#include <sys/prctl.h>
#include <time.h>

#include "apply/transaction.h"
#include "serving.h"
#include "skip.h"
#include "test_clock.h"
#include "unit.h"

#define SERVER(backend, name, state)                                                   \
	"{\"backend\":\"" backend "\",\"name\":\"" name "\",\"state\":\"" state "\"}"
#define WANTS "root/etc/systemd/system/multi-user.target.wants/"

static json_t *status;

static void
add_local(const char *interface, const char *prefix)
{
	struct local_address *local =
	    &planned->addresses.at[planned->addresses.count++];

	strcpy(local->interface, interface);
	ck_assert(!prefix_parse(prefix, &local->prefix));
}

/* With an interface that this host has, in whose network the VIP is. */
static void
make_plan(const char *check_keys, const char *node_keys)
{
	serving_plan(check_keys, node_keys);
	strcpy(planned->site.interface, "lo");
	add_local("lo", "127.0.0.3/24");
	scratch_put("root/etc/cmonha-ui/cluster.conf", planned->source.data, 0644);
}

static void
put_pid(const char *file)
{
	char *pid = format_string("%d\n", (int)getpid());

	scratch_put(file, pid, 0644);
	free(pid);
}

/* The watcher's report, with HAProxy's servers. */
static void
put_report(const char *servers)
{
	char *report;

	test_clock_hold_date();
	report = format_string("{\"version\":2,\"updated\":%lld,\"pid\":%d,\"vrrp\":{},"
			       "\"haproxy\":{\"answers\":true,\"servers\":[%s]}}",
	    (long long)time(NULL), (int)getpid(), servers);
	scratch_put("root/run/cmonha-ui/watch.json", report, 0644);
	free(report);
}

static void
begin(void)
{
	status = NULL;
	/* The ports of the fixtures are those of these programs. */
	ck_assert_int_eq(prctl(PR_SET_NAME, "haproxy"), 0);
	serving_begin();
	rooted_put_xinetd();
	scratch_put("systemd/enabled/xinetd.service", "", 0644);
	scratch_put(WANTS "cmonha-ui-haproxy.service", "", 0644);
	scratch_put(WANTS "cmonha-ui-watch.service", "", 0644);
	scratch_put(WANTS "cmonha-ui-keepalived.service", "", 0644);
	make_plan("", "");
	/* As it is after an apply. */
	rooted_machine.services = false;
	ck_assert_int_eq(apply_plan(&rooted_machine, WHOLE_SCOPE, &planned->plan), 0);
	rooted_machine.services = true;
	put_pid("root/run/cmonha-ui/haproxy.pid");
	put_pid("root/run/keepalived-cmonha-ui/keepalived.pid");
	serving_answers_plan();
	put_report(SERVER("cmonha_ui_81_servers", "cc1", "up") "," SERVER(
	    "cmonha_ui_81_servers", "cc2", "down") "," SERVER("cmonha_ui_82_servers",
	    "cc1", "down"));
}

static void
end(void)
{
	json_decref(status);
	serving_end();
}

static void
collect(void)
{
	struct problems found = {.file = "f"};
	AUTO(status_lines) lines = {0};

	json_decref(status);
	status = node_status_collect(
	    &rooted_machine, &planned->plan, &planned->site, 0, &found, &lines);
}

static void
expect_only_edit(void)
{
	const json_t *problems = json_object_get(status, "problems");

	ck_assert_uint_eq(json_array_size(problems), 1);
	ck_assert_str_eq(json_string_value(json_array_get(problems, 0)),
	    "the cluster file was edited, and the edit is not applied yet: on cc1, " REMEDY_EDIT);
}

/* The member as compact JSON, "absent" if there is none. */
static void
expect(const char *member, const char *json)
{
	json_t *value = json_object_get(status, member);
	char *text =
	    value ? json_dumps(value, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY)
		  : copy_string("absent");

	ck_assert_str_eq(text, json);
	free(text);
}

TEST_CASE(node_status)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(is_well)
{
	char *checksum = format_string("\"%s\"", planned->cluster.checksum), *urls;

	collect();
	expect("problems", "[]");
	expect("well", "true");
	expect("node", "\"cc1\"");
	expect("version", "\"" CMONHA_VERSION "\"");
	expect("checksum", checksum);
	expect("files_differing", "[]");
	expect("services",
	    "{\"cmonha-ui-haproxy.service\":\"active\",\"cmonha-ui-history.service\":\"inactive\",\"cmonha-ui-"
	    "keepalived.service\":\"active\",\"cmonha-ui-watch.service\":\"active\",\"xinetd.service\":"
	    "\"active\"}");
	expect(
	    "vips", "[{\"address\":\"127.0.0.1\",\"here\":true,\"interface\":\"lo\"}]");
	urls = format_string("[\"https://127.0.0.1:%d/\"]", serving_ui_port);
	expect("urls", urls);
	free(urls);
	expect("haproxy_servers", "{\"cc1\":\"UP\",\"cc2\":\"DOWN\"}");
	ck_assert_str_eq(json_string_value(
			     json_object_get(json_object_get(status, "check"), "role")),
	    "leader");
	/* These are all members, so that the manual can list them. */
	expect("warnings", "[]");
	expect("leader", "\"cc2\"");
	expect("applied", checksum);
	expect("shared_login", "false");
	expect("rpc_urls", "[]");
	ck_assert_uint_eq(json_object_size(status), 22);
	free(checksum);
}

/* RFC 5737: no machine has it. */
TEST(vip_is_elsewhere)
{
	ck_assert(!address_parse("192.0.2.1", &planned->cluster.vips.at[0].address));
	collect();
	expect("vips", "[{\"address\":\"192.0.2.1\",\"here\":false}]");
}

TEST(files_differ)
{
	char *differing =
	    format_string("[\"%s\"]", scratch_path("root/etc/cmonha-ui/haproxy.cfg"));

	ck_assert_int_eq(unlink(scratch_path("root/etc/cmonha-ui/haproxy.cfg")), 0);
	collect();
	expect("files_differing", differing);
	expect("problems",
	    "[\"files differ from the cluster file: run \\\"cmonha-ui apply\\\" (\\\"cmonha-ui diff\\\" shows what differs)\"]");
	expect("well", "false");
	free(differing);
}

/* Nothing depends on its line, and apply may have had to go on without it. */
TEST(services_line_differs)
{
	const json_t *files;

	scratch_put("root/etc/services", "ssh 22/tcp\n", 0644);
	collect();
	files = json_object_get(status, "files_differing");
	ck_assert_ptr_nonnull(
	    strstr(json_string_value(json_array_get(files, 0)), "/etc/services"));
	expect("well", "true");
}

/* An interrupted apply is a problem, until the next one. */
TEST(interrupted)
{
	const json_t *problems;

	scratch_put("root/var/lib/cmonha-ui/journal", "", 0600);
	collect();
	expect("well", "false");
	problems = json_object_get(status, "problems");
	ck_assert_ptr_nonnull(
	    strstr(json_string_value(json_array_get(problems, 0)), "run it again"));
}

TEST(files_cannot_be_compared)
{
	ck_assert_int_eq(unlink(scratch_path("root/etc/cmonha-ui/haproxy.cfg")), 0);
	ck_assert_int_eq(
	    file_make_directories(scratch_path("root/etc/cmonha-ui/haproxy.cfg")), 0);
	collect();
	ck_assert_ptr_nonnull(strstr(
	    json_string_value(json_array_get(json_object_get(status, "problems"), 0)),
	    "the files cannot be compared: "));
}

/* All else follows from that: there is nothing yet that could run or answer. */
TEST(never_applied)
{
	ck_assert_int_eq(
	    unlink(scratch_path("root/var/lib/cmonha-ui/cluster.conf")), 0);
	ck_assert_int_eq(unlink(scratch_path("root/etc/cmonha-ui/haproxy.cfg")), 0);
	ck_assert_int_eq(
	    unlink(scratch_path("root/run/keepalived-cmonha-ui/keepalived.pid")), 0);
	listening_stop();
	collect();
	expect("applied", "null");
	expect("problems",
	    "[\"this node is new or was removed: no cluster file is "
	    "applied, so it shows no web UI: if it is to serve, run \\\"cmonha-ui apply\\\"\"]");
}

TEST(service_is_down)
{
	ck_assert_int_eq(
	    unlink(scratch_path("root/run/keepalived-cmonha-ui/keepalived.pid")), 0);
	collect();
	expect("problems",
	    "[\"cmonha-ui-keepalived.service is not running: run "
	    "\\\"systemctl start cmonha-ui.target\\\"; if that does not help, see \\\"journalctl -u cmonha-ui-keepalived.service\\\"\"]");
	expect("services",
	    "{\"cmonha-ui-haproxy.service\":\"active\",\"cmonha-ui-history.service\":\"inactive\",\"cmonha-ui-"
	    "keepalived.service\":\"inactive\",\"cmonha-ui-watch.service\":\"active\",\"xinetd.service\":"
	    "\"active\"}");
}

/* The distribution's upgrade has replaced the program of a service that runs. */
TEST(service_is_outdated)
{
	char *maps = format_string("root/proc/%d/maps", (int)getpid());

	ck_assert_int_eq(
	    unlink(scratch_path("root/run/keepalived-cmonha-ui/keepalived.pid")), 0);
	scratch_put(
	    maps, "1000-2000 r-xp 0 00:38 42 /usr/sbin/haproxy (deleted)\n", 0444);
	collect();
	ck_assert_str_eq(
	    json_string_value(json_array_get(json_object_get(status, "problems"), 1)),
	    "cmonha-ui-haproxy.service runs an older /usr/sbin/haproxy than is "
	    "installed; at a convenient time, run: systemctl reload "
	    "cmonha-ui-haproxy.service");
	expect("well", "false");
	free(maps);
}

/* What the check reports, and the problem that it is. */
static const struct {
	const char *check, *problem;
} checks[] = {
    {"{\"role\": \"unknown\", \"checksum\": \"SUM\", \"problems\": "
     "[{\"kind\": \"controller\", \"text\": \"it is down\"}]}",
	"[\"it is down\"]"},
    {"{\"role\": \"unknown\", \"checksum\": \"SUM\"}", "[]"},
    {"{\"role\": \"follower\", \"checksum\": \"other\"}",
	"[\"cmonhachk uses another cluster file: see \\\"cmonha-ui check\\\" and \\\"cmonha-ui diff\\\" for what is wrong\"]"},
    {"{\"role\": \"follower\", \"checksum\": \"SUM\", \"problems\": [1, {}, "
     "{\"kind\": \"drained\", \"text\": \"cc2 is drained\"}, "
     "{\"kind\": \"new\", \"text\": \"of a later version\"}, "
     "{\"kind\": \"port\", \"text\": \"x.service listens on port 81\"}]}",
	"[\"x.service listens on port 81\",\"cc2 is drained\",\"of a later version\"]"},
    {"{\"role\": \"follower\", \"checksum\": \"SUM\"}", "[]"},
    {"no JSON",
	"[\"cmonhachk does not answer (the response is not cmonhachk's): see \\\"journalctl -t cmonhachk -t xinetd\\\"\"]"},
};

TEST_EACH(check_reports, COUNT_OF(checks))
{
	const char *sum = strstr(checks[_i].check, "SUM");
	char *json = sum ? format_string("%.*s%s%s", (int)(sum - checks[_i].check),
			       checks[_i].check, planned->cluster.checksum, sum + 3)
			 : copy_string(checks[_i].check);

	serving_check_answers(json);
	collect();
	expect("problems", checks[_i].problem);
	free(json);
}

/* Who looks without the check finds the same, but not the controller's role. */
TEST(nothing_answers)
{
	listening_stop();
	ck_assert_int_eq(unlink(scratch_path("root/run/cmonha-ui/watch.json")), 0);
	collect();
	expect("check", "absent");
	expect("haproxy_servers", "absent");
	expect("leader", "absent");
	expect("problems",
	    "[\"xinetd.service, cmonha-ui-watch.service are not running: run "
	    "\\\"systemctl start xinetd cmonha-ui.target\\\", or set server = systemd in [check] if xinetd's other services must stay off; if that does not help, see \\\"journalctl -u xinetd.service\\\"\"]");
}

TEST(no_leader)
{
	put_report(SERVER("cmonha_ui_81_servers", "cc1", "down"));
	collect();
	expect("haproxy_servers", "{\"cc1\":\"DOWN\"}");
	/* The checks say who leads, whatever HAProxy has found so far. */
	expect("leader", "\"cc2\"");
	/* An election, or a cluster that is down: this node can do nothing about it. */
	expect("problems", "[]");
	expect("well", "true");
}

/* Machines change: what apply checks before is still checked. */
TEST(preflight)
{
	strcpy(planned->site.interface, "eth1");
	scratch_put(
	    "root/etc/xinetd.conf", "defaults\n{\n}\nincludedir /etc/xinetd.d\n", 0644);
	collect();
	ck_assert_ptr_nonnull(strstr(
	    json_string_value(json_array_get(json_object_get(status, "problems"), 0)),
	    "f:3: [cluster] interface: there is no interface eth1; there "));
	expect("well", "false");
	strcpy(planned->site.interface, "lo");
	ck_assert_int_eq(unlink(scratch_path("systemd/enabled/xinetd.service")), 0);
	collect();
	expect("problems", "[]");
	expect("warnings",
	    "[\"f: [check] server: warning: xinetd.service is not enabled, so it does "
	    "not start at the next boot; \\\"cmonha-ui apply\\\" enables it\"]");
	expect("well", "true");
}

/* Anybody may answer there: escape sequences would reach root's terminal. */
TEST(controls_are_removed)
{
	serving_check_answers(
	    "{\"role\": \"\\u001b[2Jx\", \"reason\": \"a\\u009bb\\u007f\", "
	    "\"explanation\": \"\\n\u00e9\"}");
	collect();
	expect("check", "{\"explanation\":\"?\303\251\",\"reason\":\"a??b?\","
			"\"role\":\"?[2Jx\"}");
}

/* Both were done by an administrator after the apply. */
TEST(disabled_and_masked)
{
	const char *unit = "cmonha-ui-haproxy.service";

	ck_assert_int_eq(unlink(scratch_path(WANTS "cmonha-ui-haproxy.service")), 0);
	collect();
	expect("problems", "[]");
	expect("warnings", "[\"cmonha-ui-haproxy.service does not start at boot: run "
			   "\\\"systemctl enable cmonha-ui-haproxy.service\\\"\"]");
	stand_in_mask(unit);
	collect();
	expect("problems",
	    "[\"f: cmonha-ui-haproxy.service is masked, so it cannot be "
	    "started: run \\\"systemctl unmask "
	    "cmonha-ui-haproxy.service\\\" unless it was masked on purpose\"]");
	expect("well", "false");
}

/* A node has only what its roles need. */
TEST(roles)
{
	make_plan("", "roles = controller\n");
	serving_answers_plan();
	ck_assert_int_eq(unlink(scratch_path("root/run/cmonha-ui/watch.json")), 0);
	collect();
	expect("haproxy_servers", "absent");
	expect("services",
	    "{\"cmonha-ui-history.service\":\"inactive\",\"cmonha-ui-watch.service\":\"inactive\",\"xinetd.service\":\"active\"}");
	put_report("");
	make_plan("quorum = no\n", "roles = proxy\n");
	serving_check_answers("{\"role\":\"unknown\",\"reason\":\"not-a-controller\"}");
	collect();
	expect("check", "{\"reason\":\"not-a-controller\",\"role\":\"unknown\"}");
	/* That it has no controller is no problem. */
	expect_only_edit();
	/* Nor that another program has the port of the check. */
	serving_check_answers("something else");
	collect();
	expect("check", "absent");
	expect_only_edit();
}

/* While the controller is down, anybody may take its port. */
TEST(controller_of_another_user)
{
	struct address node;
	char *keys, *wanted;
	int port, fd;

	if (geteuid() != 0) {
		skip_test("only root can change to another user");
		return;
	}
	ck_assert(!address_parse(SERVING_NODE, &node));
	fd = listening_as_nobody(&node, &port);
	keys = format_string("rpc_port = %d\n", port);
	make_plan(keys, "");
	serving_answers_plan();
	rooted_machine.services = false;
	ck_assert_int_eq(apply_plan(&rooted_machine, WHOLE_SCOPE, &planned->plan), 0);
	rooted_machine.services = true;
	collect();
	wanted = format_string(
	    "[\"port %d is in use by haproxy (process %d, user nobody), "
	    "whose user is not in listener_users, so this node gets no "
	    "users: stop it, or if it is the right program, add its user "
	    "to listener_users in section [check], whose default is s9s_cc, "
	    "and run \\\"cmonha-ui apply --cluster\\\"\"]",
	    port, (int)getpid());
	expect("problems", wanted);
	expect("well", "false");
	close(fd);
	collect();
	expect("problems", "[]");
	free(wanted);
	free(keys);
}
