/*
 * What systemctl is told, and in which order.
 */
#include "daemon/unit_command.h"

#include <poll.h>

#include "scratch.h"
#include "stand_in.h"
#include "test_clock.h"
#include "unit.h"

#define TARGET "cmonha-ui-active.target"

static struct unit_command target = {.unit = TARGET};

static void
finish(void)
{
	do {
		unit_command_run(&target);
		poll(NULL, 0, 5);
	} while (target.systemctl);
}

/* systemctl does not exit before the file "go" is there. */
static void
start_slowly(void)
{
	scratch_put("systemd/on/start." TARGET,
	    "until [ -e ../go ] || [ ! -d ../bin ]; do sleep 0.01; done\n", 0644);
	target.verb = "start";
	unit_command_run(&target);
	ck_assert_int_gt(target.systemctl, 0);
}

TEST_CASE(unit_command)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
}

/* However soon the state changes again, the commands run one at a time and in order. */
TEST(changes_in_a_row)
{
	stand_in_begin();
	start_slowly();
	target.verb = "stop";
	unit_command_run(&target);
	target.verb = "start";
	unit_command_run(&target);
	target.verb = "stop";
	unit_command_run(&target);
	test_clock_pause();
	stand_in_expect_calls("start " TARGET "\n");
	scratch_put("go", "", 0644);
	finish();
	stand_in_expect_calls("stop " TARGET "\n");
}

static void
expect_after(int milliseconds, bool may_start, const char *calls)
{
	test_clock_jump(milliseconds);
	unit_command_run_until_done(&target, may_start);
	finish();
	stand_in_expect_calls(calls);
}

static void
fail_to_start(void)
{
	stand_in_begin();
	stand_in_fail("start", TARGET);
	target.verb = "start";
	expect_after(0, true, "start " TARGET "\n");
}

TEST(a_failed_command_is_repeated_with_growing_pauses)
{
	static const int pauses[] = {1, 2, 4, 8, 16, 32, 60, 60};

	fail_to_start();
	FOR_EACH_OF (seconds, pauses) {
		expect_after(*seconds * 1000 - 300, true, "");
		expect_after(300, true, "start " TARGET "\n");
	}
	unlink(scratch_path("systemd/fail/start." TARGET));
	expect_after(60000, true, "start " TARGET "\n");
	ck_assert(stand_in_is_active(TARGET));
	expect_after(60000, true, "");
}

TEST(only_the_latest_command_is_repeated)
{
	fail_to_start();
	stand_in_fail_once("stop", TARGET);
	target.verb = "stop";
	expect_after(0, false, "stop " TARGET "\n");
	expect_after(1000, false, "stop " TARGET "\n");
	expect_after(60000, true, "");
}

TEST(a_start_is_repeated_only_while_it_is_right)
{
	fail_to_start();
	expect_after(60000, false, "");
	expect_after(0, true, "start " TARGET "\n");
}

TEST(a_systemctl_that_cannot_be_started_has_failed)
{
	AUTO_FREE char *path = NULL;

	stand_in_begin();
	path = format_string("%s", getenv("PATH"));
	setenv("PATH", scratch, 1);
	target.verb = "stop";
	expect_after(0, false, "");
	setenv("PATH", path, 1);
	expect_after(1000, false, "stop " TARGET "\n");
}

TEST(a_restart_is_not_repeated)
{
	stand_in_begin();
	stand_in_fail("try-restart", TARGET);
	target.verb = "try-restart";
	finish();
	test_clock_jump(60000);
	finish();
	stand_in_expect_calls("try-restart " TARGET "\n");
}
