#include "preflight/host_keepalived.h"

#include "parsed.h"
#include "rooted.h"

#define FINDS ": warning: this command also finds the haproxy of cmonha-ui"

/* `other` is the file d/other beside keepalived.conf. */
static const struct {
	const char *conf, *other, *warning;
} hosts[] = {
    {"vrrp_script c {\n script \"killall -0 haproxy\"\n}\n", "", ".conf:2" FINDS},
    {"script \"/usr/bin/pkill -0 -x haproxy\" # cheap\n", "", ".conf:1" FINDS},
    {"script 'pidof /usr/sbin/haproxy'\n", "", ".conf:1" FINDS},
    {"vrrp_track_process p {\n\tprocess haproxy\n}\n", "", ".conf:2" FINDS},
    {"include d/*\n", "\nscript \"pgrep haproxy\"\n", "/d/other:2" FINDS},
    {"script \"/bin/sh /etc/keepalived/d/other\"\n",
	"#!/bin/sh\n[ $(ps -C haproxy --no-header | wc -l) -gt 0 ]\n",
	"/d/other:2" FINDS},
    {"script /etc/keepalived/d/other\n", "! pidof haproxy && exit 1\n",
	"/d/other:1" FINDS},
    {"script /etc/keepalived/d/other\n", "test -e ok || killall keepalived\n",
	"/d/other:1: warning: this command also finds the keepalived"},
    {"virtual_router_id 51\n", "", ".conf:1: warning: the host's own keepalived has"},
    {"virtual_router_id 151\n", "", NULL},
    {"script \"/usr/bin/systemctl is-active --quiet haproxy\"\n", "", NULL},
    {"script \"pkill -0 -F /run/haproxy.pid\"\n", "", NULL},
    {"script \"killall -0 proxysql\" # was haproxy\n", "", NULL},
    {"! script \"killall -0 haproxy\"\n# virtual_router_id 51\n", "", NULL},
    {"include keepalived.conf\ninclude *.conf\ninclude\n", "", NULL},
};

TEST_CASE(host_keepalived)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
}

TEST_EACH(warns, COUNT_OF(hosts))
{
	const char *said;

	scratch_put("root/etc/keepalived/keepalived.conf", hosts[_i].conf, 0644);
	scratch_put("root/etc/keepalived/d/other", hosts[_i].other, 0644);
	/* A file that is not in use causes no finding. */
	host_keepalived_check(&rooted_machine, 51, &parsed_problems);
	parsed_expect("");
	scratch_put(
	    _i % 2
		? "root/run/keepalived.pid"
		: "root/etc/systemd/system/multi-user.target.wants/keepalived.service",
	    "", 0644);
	host_keepalived_check(&rooted_machine, 51, &parsed_problems);
	said = text_string(&parsed_problems.lines);
	if (hosts[_i].warning)
		ck_assert_msg(
		    parsed_problems.warnings == 1 && strstr(said, hosts[_i].warning),
		    "%s", said);
	else
		parsed_expect("");
}
