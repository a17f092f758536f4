#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "skip.h"
#include "test_clock.h"
#include "unit.h"

TEST(time_left)
{
	clock_ms_t now = clock_now();

	ck_assert_int_eq(clock_left(now - 1), 0);
	ck_assert_int_eq(clock_left(now - 1000000), 0);
	ck_assert_int_le(clock_left(now + 1000), 1000);
	ck_assert_int_gt(clock_left(now + 1000), 500);
	ck_assert_int_eq(clock_left(now + 3 * (clock_ms_t)INT_MAX), INT_MAX);
}

TEST(time_stamp)
{
	char buffer[CLOCK_STAMP_MAX];
	int year, month, day, hour, minute, second, milliseconds, end = 0;

	sscanf(clock_stamp(buffer), "%4d-%2d-%2dT%2d:%2d:%2d.%3dZ%n", &year, &month,
	    &day, &hour, &minute, &second, &milliseconds, &end);
	ck_assert_msg(end == 24 && buffer[24] == '\0', "%s", buffer);
	ck_assert_int_ge(year, 2024);
}

TEST(only_forward)
{
	clock_ms_t last = clock_now();

	for (int i = 0; i < 100000; i++) {
		clock_ms_t now = clock_now();

		ck_assert_int_ge(now, last);
		last = now;
	}
}

/* All other tests rely on this. usleep(3) takes the real time. */
TEST(test_clock_stands_while_a_process_is_stalled)
{
	clock_ms_t begin;
	pid_t child;

	if (access("/proc/thread-self/children", R_OK) < 0) {
		skip_test(
		    "this kernel lists no children, so the tests' clock always runs");
		return;
	}
	child = fork();
	ck_assert_int_ge(child, 0);
	if (child == 0)
		_exit(raise(SIGSTOP));
	ck_assert_int_eq(waitpid(child, NULL, WUNTRACED), child);
	begin = clock_now();
	usleep(300 * 1000);
	ck_assert_int_lt(clock_now() - begin, 50);
	ck_assert_int_eq(kill(child, SIGKILL), 0);
	ck_assert_int_eq(waitpid(child, NULL, 0), child);
	test_clock_pause();
	ck_assert_int_gt(clock_now(), begin);
}
