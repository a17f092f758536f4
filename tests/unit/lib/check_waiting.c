#include <poll.h>
#include <signal.h>
#include <stdio.h>

#include "base/macros.h"
#include "base/waiting.h"
#include "descriptors.h"
#include "scratch.h"
#include "unit.h"

static void
begin(void)
{
	scratch_empty();
	ck_assert_ptr_nonnull(freopen(scratch_path("stderr"), "w", stderr));
}

static void
expect(const char *wanted)
{
	fflush(stderr);
	scratch_expect("stderr", wanted);
}

static void
wait_for(const char *subject, int milliseconds)
{
	WAITING("the %s", subject);
	poll(NULL, 0, milliseconds);
}

TEST_CASE(waiting)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST(only_a_long_wait_is_named)
{
	int before = descriptors_count();

	waiting_enable();
	wait_for("quick node", 10);
	wait_for("slow node", WAITING_MS + 200);
	expect("still waiting for the slow node\n");
	ck_assert_int_eq(descriptors_count(), before);
}

TEST(silent_unless_enabled)
{
	wait_for("slow node", WAITING_MS + 200);
	expect("");
}

/* An apply blocks signals after its wait has begun, and must not be ended by one. */
TEST(leaves_signals_to_the_caller)
{
	sigset_t signals;

	waiting_enable();
	WAITING("a signal");
	sigemptyset(&signals);
	sigaddset(&signals, SIGUSR1);
	pthread_sigmask(SIG_BLOCK, &signals, NULL);
	kill(getpid(), SIGUSR1);
	poll(NULL, 0, 10);
	sigpending(&signals);
	ck_assert(sigismember(&signals, SIGUSR1));
}
