/*
 * Services whose programs were replaced: what is done about it. How that is noticed is
 * in check_units.c.
 */
#include "apply/outdated.h"

#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#include "base/network.h"
#include "planned.h"
#include "skip.h"
#include "stand_in.h"
#include "test_clock.h"
#include "unit.h"

#define APPLIED "root/var/lib/cmonha-ui/cluster.conf"
#define HAPROXY "cmonha-ui-haproxy.service"
#define LEADER  "cmonha-ui-leader.service"
#define VRRP    "cmonha-ui-keepalived.service"
#define MAPS(p) "55e2a1c2b000-55e2a1e4d000 r-xp 00032000 00:38 4242 " p "\n"

/*
 * Runs as this process, or the one before it, and is replaced by this call of
 * systemctl.
 */
static void
run_service(const char *unit, const char *pid_file, pid_t pid, const char *maps,
    const char *verb)
{
	char *file = format_string("root/proc/%d/maps", (int)pid);
	char *name = format_string("systemd/on/%s.%s", verb, unit);
	char *number = format_string("%d\n", (int)pid), *script;

	stand_in_set_active(unit);
	scratch_put(pid_file, number, 0644);
	scratch_put(file, maps, 0644);
	script = format_string("echo >%s\n", scratch_path(file));
	scratch_put(name, script, 0644);
	free(number);
	free(script);
	free(name);
	free(file);
}

static void
run_haproxy(void)
{
	run_service(HAPROXY, "root/run/cmonha-ui/haproxy.pid", getpid(),
	    MAPS("/usr/sbin/haproxy (deleted)"), "reload");
}

static void
run_keepalived(void)
{
	run_service(VRRP, "root/run/keepalived-cmonha-ui/keepalived.pid", getppid(),
	    MAPS("/usr/sbin/keepalived (deleted)"), "try-restart");
}

TEST_CASE(outdated)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, stand_in_begin, NULL);
}

TEST(replaced)
{
	scratch_put(APPLIED, PLANNED_CLUSTER PLANNED_NODES, 0644);
	run_haproxy();
	run_keepalived();
	ck_assert_int_eq(outdated_replace(&rooted_machine), 0);
	stand_in_expect_calls("reload " HAPROXY "\ntry-restart " VRRP "\n");
	/* Once. */
	ck_assert_int_eq(outdated_replace(&rooted_machine), 0);
	stand_in_expect_calls("");
}

/* It carries the users' passwords. One that 0.5.1 started has no PID file. */
TEST_EACH(leader_haproxy, 2)
{
	run_service(LEADER, _i ? "root/run/cmonha-ui/leader.pid" : "pid", getpid(),
	    MAPS("/usr/lib/libssl.so.3 (deleted)"), "reload");
	scratch_put("systemd/on/show." LEADER, "[ ! -e ../pid ] || cat ../pid\n", 0644);
	ck_assert_int_eq(outdated_replace(&rooted_machine), 0);
	stand_in_expect_calls("reload " LEADER "\n");
}

/* As after an installation without a cluster file, and in maintenance. */
TEST(not_started)
{
	ck_assert_int_eq(outdated_replace(&rooted_machine), 0);
	run_haproxy();
	unlink(scratch_path("systemd/active/" HAPROXY));
	ck_assert_int_eq(outdated_replace(&rooted_machine), 0);
	stand_in_expect_calls("");
}

TEST(reload_fails)
{
	run_haproxy();
	run_keepalived();
	stand_in_fail("reload", HAPROXY);
	ck_assert_int_eq(outdated_replace(&rooted_machine), EX_UNAVAILABLE);
	stand_in_expect_calls("reload " HAPROXY "\ntry-restart " VRRP "\n");
}

/* The restart succeeds, but the new keepalived gives up before it starts its instance.
 */
TEST(keepalived_does_not_return)
{
	AUTO(text) log = {0};

	test_clock_hold_date();
	scratch_put(APPLIED, PLANNED_CLUSTER PLANNED_NODES, 0644);
	scratch_put("root/run/cmonha-ui/watch.json",
	    FORMAT("{\"version\":2,\"updated\":%lld,\"vrrp\":{\"state\":\"stopped\"}}",
		(long long)time(NULL)),
	    0644);
	run_keepalived();
	ck_assert_ptr_nonnull(freopen(scratch_path("log"), "w", stderr));
	ck_assert_int_eq(outdated_replace(&rooted_machine), 0);
	fflush(stderr);
	ck_assert_int_eq(file_read(scratch_path("log"), FILE_LIMIT, &log), 0);
	ck_assert_ptr_nonnull(
	    strstr(log.data, VRRP " was restarted, but does not run"));
}

/* A restart would make the virtual IP fail over: that is for the operator. */
TEST(active_node)
{
	struct local_addresses *addresses = allocate(sizeof(*addresses));
	char address[ADDRESS_TEXT_MAX], *content = NULL;

	ck_assert_int_eq(network_local_addresses(addresses), 0);
	for (size_t i = 0; i < addresses->count && !content; i++)
		if (!address_unusable(&addresses->at[i].prefix.address))
			content = format_string(
			    "[cluster]\nvip = 192.0.2.77, %s\ninterface = eth1\n"
			    "virtual_router_id = 51\n" PLANNED_NODES,
			    address_format(&addresses->at[i].prefix.address, address));
	free(addresses);
	if (!content) {
		skip_test("this host has loopback addresses only");
		return;
	}
	scratch_put(APPLIED, content, 0644);
	free(content);
	run_keepalived();
	ck_assert_int_eq(outdated_replace(&rooted_machine), 0);
	stand_in_expect_calls("");
}

TEST(watcher)
{
	char *report = format_string("{\"version\":2,\"pid\":%d}", (int)getpid());

	scratch_put("root/run/cmonha-ui/watch.json", report, 0644);
	run_service("cmonha-ui-watch.service", "pid", getpid(),
	    MAPS("/usr/libexec/cmonha-ui-watch (deleted)"), "try-restart");
	ck_assert_int_eq(outdated_replace(&rooted_machine), 0);
	stand_in_expect_calls("try-restart cmonha-ui-watch.service\n");
	free(report);
}
