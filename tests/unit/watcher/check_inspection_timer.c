/*
 * How often the watcher has root inspect the node.
 */
#include "unit.h"
#include "daemon/inspection_timer.h"

/* Returns the seconds from one inspection to the next. */
static int
pause_with(int silence, bool is_requested)
{
	int seconds = 0, passed = 1;

	while (!inspection_is_due(&seconds, silence, is_requested))
		passed++;
	ck_assert_int_eq(seconds, 0);
	return passed;
}

TEST(rarely_while_all_is_well)
{
	ck_assert_int_eq(pause_with(0, false), 300);
	ck_assert_int_eq(pause_with(2, false), 300);
	ck_assert_int_eq(pause_with(0, true), 10);
}

TEST(soon_when_the_check_is_silent)
{
	int seconds = 100;

	ck_assert(inspection_is_due(&seconds, 3, false));
	ck_assert_int_eq(pause_with(19, false), 3);
	/* By then the check was stopped on purpose, or cannot start. */
	ck_assert_int_eq(pause_with(20, false), 60);
}

TEST(when_the_certificate_changes)
{
	struct renewal_timer timer = {0};

	ck_assert(renewal_is_due(&timer, 7));
	for (int i = 0; i < 100; i++)
		ck_assert(!renewal_is_due(&timer, 7));
	ck_assert(renewal_is_due(&timer, 8));
	ck_assert(renewal_is_due(&timer, 0));
}

TEST(within_a_minute_if_the_certificate_is_hidden)
{
	struct renewal_timer timer = {0};
	int requests = 0;

	for (int i = 0; i < 120; i++)
		requests += renewal_is_due(&timer, 0);
	ck_assert_int_eq(requests, 3);
}
