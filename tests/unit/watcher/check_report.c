#include "daemon/report.h"

#include <jansson.h>
#include <stdio.h>
#include <unistd.h>

#include "base/member.h"
#include "host/template_restrictions.h"
#include "host/watch_report.h"
#include "scratch.h"
#include "unit.h"

#define REST                                                                           \
	",,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,,\n"
/* The columns that are used, as HAProxy 2.6 numbers them. */
#define SERVER(name, status, check)                                                    \
	"cmonha_ui_81_servers," name ",0,0,3,1,256,7,0,0,,0,,0,0,0,0," status          \
	",100,1,0,0,1,42,0,,81,1,1,,7,,2,0,,1," check ",200,1" REST

/* What becomes of it. */
#define ENTRY(name, state, reason)                                                     \
	"{\"backend\":\"cmonha_ui_81_servers\",\"name\":\"" name                       \
	"\",\"state\":\"" state                                                        \
	"\",\"since_ms\":42000,\"sessions\":3,\"recent\":3,\"reason\":\"" reason "\"}"

#define WATCH "{\"kind\":\"watch\",\"severity\":\"warning\",\"text\":"
#define REPAIR                                                                         \
	",\"remedy\":\"repair what the message names; \\\"journalctl -u cmonha-ui-watch\\\" shows when it began\"}"
#define NO_LEADER "\"leader\":{\"name\":null,\"since\":null,\"before\":null},"

static struct watched now;

static void
begin(void)
{
	scratch_empty();
	scratch_put("run/cmonha-ui/keep", "", 0644);
	text_free(&now.report);
	now = (struct watched){
	    .network = {.number = 3, .is_running = true, .has_address = true}};
}

/* The parsed file, without its time. */
static void
expect_report(const char *json)
{
	char *path = copy_string(scratch_path(WATCH_REPORT_FILE + 1));
	json_t *is = json_load_file(path, 0, NULL);
	json_t *should = json_loads(json, 0, NULL);

	ck_assert_ptr_nonnull(is);
	ck_assert_ptr_nonnull(should);
	ck_assert_int_gt(json_integer_value(json_object_get(is, "updated")), 0);
	json_object_del(is, "updated");
	ck_assert_int_eq(json_integer_value(json_object_get(is, "pid")), getpid());
	json_object_del(is, "pid");
	ck_assert(json_is_object(json_object_get(is, "pids")));
	json_object_del(is, "pids");
	ck_assert_msg(json_equal(is, should), "%s", json_dumps(is, 0));
	ck_assert_int_eq(scratch_mode(WATCH_REPORT_FILE + 1), 0644);
	json_decref(is);
	json_decref(should);
	free(path);
}

TEST_CASE(report)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST(all)
{
	now.transitions =
	    (struct transitions){.state = VRRP_MASTER, .since = 1700000000};
	now.liveness = LIVENESS_ANSWERS;
	now.haproxy = (struct program){.version = "2.6.13"};
	now.started = 4;
	snprintf(now.settings.interface, IF_NAMESIZE, "eth1");
	scratch_put("run/cmonha-ui/haproxy.pid", "70\n", 0644);
	scratch_put("proc/70/task/70/children", "71 72 ", 0444);
	text_addf(&now.report, "%s",
	    "Name: HAProxy\nVersion: 2.6.12-1+deb12u4\nUptime_sec: 5\n\n"
	    "# pxname,svname,qcur,...\n" SERVER("cc1", "UP", "L7OK")
		SERVER("cc2", "DOWN 1/2", "* L7STS") SERVER("cc3", "MAINT", "")
		    SERVER("page:cmonhachk", "no check", ""));
	ck_assert_int_eq(report_write(&now, scratch), 0);
	expect_report(
	    "{\"version\":2,\"vrrp\":{\"state\":\"master\",\"since\":1700000000},"
	    "\"haproxy\":{\"answers\":true,\"version\":\"2.6.12-1+deb12u4\","
	    "\"old_workers\":1,\"servers\":[" ENTRY("cc1", "up", "L7OK/200") "," ENTRY(
		"cc2", "down", "L7STS/200") "," ENTRY("cc3", "maintenance",
		"/200") "]},"
			"\"installed\":{\"haproxy\":\"2.6.13\",\"keepalived\":null}," NO_LEADER
			"\"drained_peers\":[],\"notes\":[],\"problems\":[" WATCH
			"\"interface eth1 was recreated, and keepalived has to be restarted\"" REPAIR
			"]}");
}

TEST(nothing_is_known)
{
	ck_assert_int_eq(report_write(&now, scratch), 0);
	expect_report("{\"version\":2,\"vrrp\":{\"state\":\"unknown\",\"since\":null},"
		      "\"haproxy\":{\"answers\":false,\"version\":null,"
		      "\"old_workers\":0,\"servers\":[]},"
		      "\"installed\":{\"haproxy\":null,\"keepalived\":null}," NO_LEADER
		      "\"drained_peers\":[],\"notes\":[],\"problems\":[]}");
}

static bool
publishes(enum defect defect, int16_t seconds)
{
	json_auto_t *written = NULL;

	now.impairment = (struct impairment){.defect = defect, .bad_seconds = seconds};
	ck_assert_int_eq(report_write(&now, scratch), 0);
	written = watch_report_read(scratch);
	return member_is_true(written, "has_defect");
}

TEST(a_defect_that_the_measurement_may_miss)
{
	ck_assert(publishes(DEFECT_NO_ROUTE, 1));
	ck_assert(!publishes(DEFECT_NO_ROUTE, 0));
	ck_assert(!publishes(DEFECT_NO_DATA, 1));
	scratch_put(TEMPLATE_RESTRICTIONS_FILE + 1, "", 0644);
	ck_assert(publishes(DEFECT_NO_DATA, 1));
}

TEST(problems)
{
	now.liveness = LIVENESS_SILENT;
	now.transitions.state = VRRP_FAULT;
	now.network = (struct own_network){.number = 0};
	snprintf(now.settings.interface, IF_NAMESIZE, "eth1");
	ck_assert_ptr_null(address_parse("10.0.0.101", &now.settings.address));
	ck_assert_int_eq(report_write(&now, scratch), 0);
	expect_report(
	    "{\"version\":2,\"vrrp\":{\"state\":\"fault\",\"since\":null},"
	    "\"haproxy\":{\"answers\":false,\"version\":null,"
	    "\"old_workers\":0,\"servers\":[]},"
	    "\"installed\":{\"haproxy\":null,\"keepalived\":null}," NO_LEADER
	    "\"drained_peers\":[],\"notes\":[],\"problems\":[" WATCH
	    "\"HAProxy does not answer\","
	    "\"remedy\":\"see \\\"journalctl -u cmonha-ui-haproxy\\\"\"}," WATCH
	    "\"this node does not have its address 10.0.0.101\"" REPAIR "," WATCH
	    "\"there is no interface eth1\"" REPAIR "]}");
}

TEST(refusals_are_noted)
{
	json_auto_t *written = NULL;
	const json_t *note;

	text_addf(&now.report,
	    "# table: cmonha_ui_refused_connections, type: ipv6, size:100, used:2\n"
	    "0x1: key=::ffff:10.0.0.52 use=0 exp=9 conn_rate(3600000)=2\n"
	    "0x2: key=::ffff:10.0.0.53 use=0 exp=9 conn_rate(3600000)=20\n");
	ck_assert_int_eq(report_write(&now, scratch), 0);
	written = json_load_file(scratch_path(WATCH_REPORT_FILE + 1), 0, NULL);
	ck_assert_uint_eq(json_array_size(member(written, "notes")), 1);
	note = json_array_get(member(written, "notes"), 0);
	ck_assert_str_eq(member_string(note, "text"),
	    "in the last hour HAProxy has refused 22 connections, most often from 10.0.0.53");
	ck_assert_ptr_nonnull(
	    strstr(member_string(note, "remedy"), "client_connections"));
}

/* A watcher that was restarted goes on with the state that it had found. */
TEST(restored)
{
	struct transitions transitions = {.fd = -1};

	report_restore(scratch, &transitions);
	ck_assert_int_eq(transitions.state, VRRP_UNKNOWN);
	now.transitions =
	    (struct transitions){.state = VRRP_BACKUP, .since = 1700000000};
	ck_assert_int_eq(report_write(&now, scratch), 0);
	report_restore(scratch, &transitions);
	ck_assert_int_eq(transitions.state, VRRP_BACKUP);
	ck_assert_int_eq(transitions.since, 1700000000);
	scratch_put(WATCH_REPORT_FILE + 1, "{\"vrrp\":{\"state\":7}}", 0644);
	report_restore(scratch, &transitions);
	ck_assert_int_eq(transitions.state, VRRP_BACKUP);
}
