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

/* However soon the state changes again, the commands run one at a time and in order. */
START_TEST(changes_in_a_row)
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
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("unit_command");
	TCase *cases = tcase_create("unit_command");

	tcase_add_unchecked_fixture(cases, scratch_create, scratch_remove);
	tcase_add_checked_fixture(cases, scratch_empty, NULL);
	tcase_add_test(cases, changes_in_a_row);
	suite_add_tcase(suite, cases);
	return suite;
}
