#include "deploy/systemd.h"

#include "base/clock.h"
#include "rooted.h"
#include "scratch.h"
#include "stand_in.h"
#include "test_clock.h"
#include "unit.h"

#define SOCKET  "cmonha-ui-check.socket"
#define CHECK   "cmonha-ui-check.service"
#define HAPROXY "cmonha-ui-haproxy.service"
#define WATCH   "cmonha-ui-watch.service"
#define XINETD  "xinetd.service"

TEST_CASE(systemd)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, stand_in_begin, NULL);
}

TEST(starts)
{
	ck_assert(!systemd_is_active(SERVICE_HAPROXY));
	ck_assert_int_eq(systemd_start(SERVICE_HAPROXY), 0);
	stand_in_expect_calls(
	    "reset-failed " HAPROXY "\nenable " HAPROXY "\nstart " HAPROXY "\n");
	ck_assert(systemd_is_active(SERVICE_HAPROXY));
	ck_assert(stand_in_is_enabled(HAPROXY));
	/* xinetd is enabled or not as its administrator wants it. */
	ck_assert_int_eq(systemd_start(SERVICE_XINETD), 0);
	stand_in_expect_calls("reset-failed " XINETD "\nstart " XINETD "\n");
	ck_assert(stand_in_is_active(XINETD));
}

TEST(an_answer_that_is_cut_short_is_unknown)
{
	ck_assert(!systemd_has_job(HAPROXY));
	stand_in_program("systemctl", "kill -KILL $$");
	ck_assert(systemd_has_job(HAPROXY));
	ck_assert_ptr_null(systemd_list_failed());
}

/* systemctl prints the state, and the microsecond at which the unit has stopped. */
static void
stop_now_as(const char *state)
{
	char *script = format_string("[ $1 != show ] || exec echo %lld000\n"
				     "echo %s\nexit 3\n",
	    (long long)clock_now(), state);

	stand_in_program("systemctl", script);
	free(script);
}

TEST(a_failure_is_recent_only_for_a_while)
{
	stop_now_as("inactive");
	ck_assert(!systemd_has_failed_within(WATCH, 300));
	stop_now_as("failed");
	test_clock_jump(290 * 1000);
	ck_assert(systemd_has_failed_within(WATCH, 300));
	test_clock_jump(10 * 1000);
	ck_assert(!systemd_has_failed_within(WATCH, 300));
}

TEST(start_fails)
{
	stand_in_fail("start", HAPROXY);
	ck_assert_int_eq(systemd_start(SERVICE_HAPROXY), -1);
	stand_in_fail("enable", SOCKET);
	ck_assert_int_eq(systemd_start(SERVICE_CHECK_SOCKET), -1);
	ck_assert(!stand_in_is_active(SOCKET));
	/* Nothing to reset is no reason not to start. */
	stand_in_fail("reset-failed", XINETD);
	ck_assert_int_eq(systemd_start(SERVICE_XINETD), 0);
}

TEST(reloads)
{
	stand_in_set_active(HAPROXY);
	stand_in_set_active(SOCKET);
	ck_assert_int_eq(systemd_reload(SERVICE_HAPROXY, true), 0);
	stand_in_expect_calls("reload " HAPROXY "\n");
	/* A socket cannot be reloaded. */
	ck_assert_int_eq(systemd_reload(SERVICE_CHECK_SOCKET, true), 0);
	stand_in_expect_calls("restart " SOCKET "\n");
	/* One that does not run is started instead. */
	ck_assert_int_eq(systemd_reload(SERVICE_XINETD, true), 0);
	stand_in_expect_calls("reset-failed " XINETD "\nstart " XINETD "\n");
	stand_in_fail("reload", HAPROXY);
	ck_assert_int_eq(systemd_reload(SERVICE_HAPROXY, true), -1);
}

TEST_EACH(exits_before_its_reload, 2)
{
	bool may_start = _i;

	stand_in_set_active(WATCH);
	scratch_put(
	    "systemd/on/show." WATCH, "[ ! -e active/$unit ] || echo 1234\n", 0644);
	scratch_put("systemd/before/reload." WATCH, "rm active/$unit\n", 0644);
	ck_assert_int_eq(systemd_reload(SERVICE_WATCH, may_start), 0);
	stand_in_expect_calls(may_start ? "reload " WATCH "\nreset-failed " WATCH
					  "\nenable " WATCH "\nstart " WATCH "\n"
					: "reload " WATCH "\ntry-restart " WATCH "\n");
	/* A process that lives on has refused its files. */
	stand_in_set_active(WATCH);
	stand_in_fail("reload", WATCH);
	ck_assert_int_eq(systemd_reload(SERVICE_WATCH, may_start), -1);
	stand_in_expect_calls("reload " WATCH "\n");
}

/*
 * systemd starts no socket whose service is active, and a restart has stopped it by
 * then: as with an administrator's unit file that does not require the socket.
 */
static void
refuse_while_active(const char *verb)
{
	char *name = format_string("systemd/before/%s." SOCKET, verb);

	scratch_put(name,
	    "rm -f active/" SOCKET "\nif [ -e active/" CHECK " ]; then\n"
	    "\techo 'Socket service already active, refusing.'\n\texit 1\nfi\n",
	    0644);
	free(name);
}

TEST(socket_of_an_active_service)
{
	stand_in_set_active(SOCKET);
	stand_in_set_active(CHECK);
	refuse_while_active("restart");
	refuse_while_active("start");
	ck_assert_int_eq(systemd_reload(SERVICE_CHECK_SOCKET, true), 0);
	ck_assert(stand_in_is_active(SOCKET));
	ck_assert(!stand_in_is_active(CHECK));
	stand_in_expect_calls("restart " SOCKET "\nstop " SOCKET "\nstop " CHECK
			      "\nreset-failed " SOCKET "\nstart " SOCKET "\n");
	/* The service cannot be stopped: the socket cannot be started. */
	stand_in_set_active(CHECK);
	stand_in_fail("stop", CHECK);
	ck_assert_int_eq(systemd_reload(SERVICE_CHECK_SOCKET, true), -1);
}

/* Left by an earlier run: inactive, and its service goes on. */
TEST(starts_socket_of_an_active_service)
{
	stand_in_set_active(CHECK);
	refuse_while_active("start");
	ck_assert_int_eq(systemd_start(SERVICE_CHECK_SOCKET), 0);
	ck_assert(stand_in_is_active(SOCKET));
	ck_assert(!stand_in_is_active(CHECK));
}

/* The socket listens on while only its service's unit changes. */
TEST(replaces)
{
	stand_in_set_active(SOCKET);
	stand_in_set_active(CHECK);
	ck_assert_int_eq(systemd_replace(SERVICE_CHECK_SOCKET, true), 0);
	stand_in_expect_calls("try-restart " CHECK "\n");
	ck_assert(stand_in_is_active(SOCKET));
	stand_in_fail("try-restart", CHECK);
	ck_assert_int_eq(systemd_replace(SERVICE_CHECK_SOCKET, true), -1);
	unlink(scratch_path("systemd/active/" SOCKET));
	unlink(scratch_path("systemd/log"));
	ck_assert_int_eq(systemd_replace(SERVICE_CHECK_SOCKET, true), 0);
	ck_assert(stand_in_is_active(SOCKET));
}

/* A program of a unit's start does not wait for units that wait for its own. */
TEST(waits_for_nothing)
{
	stand_in_program("systemctl", "[ $1 = show ] || echo \"$*\" >>\"$0.calls\"\n");
	systemd_set_jobs(JOBS_QUEUED);
	ck_assert_int_eq(systemd_reload(SERVICE_KEEPALIVED, true), 0);
	systemd_set_jobs(JOBS_AWAITED);
	ck_assert_int_eq(systemd_reload(SERVICE_KEEPALIVED, true), 0);
	scratch_expect("bin/systemctl.calls",
	    "is-active --no-pager cmonha-ui-keepalived.service\n"
	    "reload --no-block cmonha-ui-keepalived.service\n"
	    "is-active --no-pager cmonha-ui-keepalived.service\n"
	    "reload --quiet cmonha-ui-keepalived.service\n");
}

TEST(reloads_units)
{
	ck_assert_int_eq(systemd_reload_units(), 0);
	stand_in_expect_calls("daemon-reload\n");
	stand_in_fail("daemon-reload", "");
	ck_assert_int_eq(systemd_reload_units(), -1);
}

TEST(reloads_units_once_for_a_batch)
{
	stand_in_program("systemctl", "echo \"$*\" >>\"$0.calls\"\n");
	systemd_begin_batch();
	systemd_end_batch();
	systemd_begin_batch();
	ck_assert_int_eq(systemd_set_enabled(SERVICE_HAPROXY, true), 0);
	ck_assert_int_eq(systemd_set_enabled(SERVICE_WATCH, false), 0);
	systemd_end_batch();
	ck_assert_int_eq(systemd_set_enabled(SERVICE_WATCH, true), 0);
	scratch_expect("bin/systemctl.calls",
	    "enable --no-reload " HAPROXY "\ndisable --no-reload " WATCH "\n"
	    "daemon-reload --quiet\nenable --quiet " WATCH "\n");
}

TEST(stops)
{
	stand_in_set_active(HAPROXY);
	stand_in_set_active(SOCKET);
	stand_in_set_active(CHECK);
	ck_assert_int_eq(systemd_stop_or_reload(SERVICE_HAPROXY), 0);
	stand_in_expect_calls(
	    "stop " HAPROXY "\nreset-failed " HAPROXY "\ndisable " HAPROXY "\n");
	/* The service that the socket has started, too. */
	ck_assert_int_eq(systemd_stop_or_reload(SERVICE_CHECK_SOCKET), 0);
	ck_assert(!stand_in_is_active(SOCKET));
	ck_assert(!stand_in_is_active(CHECK));
	stand_in_expect_calls("stop " SOCKET "\nstop " CHECK "\nreset-failed " SOCKET
			      "\ndisable " SOCKET "\n");
	/* Not active, but perhaps about to be started again after a failure; and a unit
	   that never existed is fine. */
	stand_in_fail("stop", HAPROXY);
	stand_in_fail("disable", HAPROXY);
	ck_assert_int_eq(systemd_stop_or_reload(SERVICE_HAPROXY), 0);
	stand_in_expect_calls(
	    "stop " HAPROXY "\nreset-failed " HAPROXY "\ndisable " HAPROXY "\n");
}

TEST(stop_fails)
{
	stand_in_set_active(HAPROXY);
	stand_in_fail("stop", HAPROXY);
	ck_assert_int_eq(systemd_stop_or_reload(SERVICE_HAPROXY), -1);
	/* It still runs, so it starts at the next boot too. */
	stand_in_expect_calls("stop " HAPROXY "\n");
}

/* It serves others too. */
TEST(xinetd_is_never_stopped)
{
	ck_assert_int_eq(systemd_stop_or_reload(SERVICE_XINETD), 0);
	stand_in_expect_calls("");
	stand_in_set_active(XINETD);
	ck_assert_int_eq(systemd_stop_or_reload(SERVICE_XINETD), 0);
	stand_in_expect_calls("reload " XINETD "\n");
	ck_assert(stand_in_is_active(XINETD));
	ck_assert_int_eq(
	    systemd_set_enabled_offline(&rooted_machine, SERVICE_XINETD, false), 0);
	ck_assert_int_eq(
	    systemd_set_enabled_offline(&rooted_machine, SERVICE_XINETD, true), 0);
	stand_in_expect_calls("");
}

/* systemctl cannot be run, or does not reach systemd: the worse is assumed. */
TEST(nobody_knows_what_runs)
{
	stand_in_set_active(HAPROXY);
	stand_in_set_active(XINETD);
	stand_in_fail("is-active", HAPROXY);
	stand_in_fail("is-active", XINETD);
	ck_assert(!systemd_is_active(SERVICE_HAPROXY));
	ck_assert(!systemd_is_inactive(SERVICE_HAPROXY));
	ck_assert_int_eq(systemd_reload(SERVICE_HAPROXY, true), 0);
	stand_in_expect_calls("reload " HAPROXY "\n");
	ck_assert_int_eq(systemd_stop_or_reload(SERVICE_XINETD), 0);
	stand_in_expect_calls("reload " XINETD "\n");
	stand_in_fail("stop", HAPROXY);
	ck_assert_int_eq(systemd_stop_or_reload(SERVICE_HAPROXY), -1);
	stand_in_expect_calls("stop " HAPROXY "\n");
}

/* In an image: only units that are installed there. */
static const char *const unit_directories[] = {"root/etc/systemd/system/",
    "root/lib/systemd/system/", "root/usr/lib/systemd/system/"};

TEST_EACH(enables_in_an_image, 3)
{
	char *path = format_string("%s" HAPROXY, unit_directories[_i]);
	char *calls = format_string("enable --root=%s " HAPROXY
				    "\ndisable --root=%s " HAPROXY "\n",
	    rooted_machine.root, rooted_machine.root);

	ck_assert_int_eq(
	    systemd_set_enabled_offline(&rooted_machine, SERVICE_HAPROXY, true), 0);
	ck_assert_int_eq(
	    systemd_set_enabled_offline(&rooted_machine, SERVICE_HAPROXY, false), 0);
	stand_in_expect_calls("");
	scratch_put(path, "[Unit]\n", 0644);
	ck_assert_int_eq(
	    systemd_set_enabled_offline(&rooted_machine, SERVICE_HAPROXY, true), 0);
	ck_assert(stand_in_is_enabled(HAPROXY));
	ck_assert_int_eq(
	    systemd_set_enabled_offline(&rooted_machine, SERVICE_HAPROXY, false), 0);
	stand_in_expect_calls(calls);
	stand_in_fail("enable", HAPROXY);
	ck_assert_int_eq(
	    systemd_set_enabled_offline(&rooted_machine, SERVICE_HAPROXY, true), -1);
	free(path);
	free(calls);
}
