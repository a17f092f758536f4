#include "login/slots.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/macros.h"
#include "unit.h"

#define RENEWALS 50

/*
 * Starts a process that claims the kinds in turn and keeps running. Returns 0 if it did
 * not get the last kind.
 */
static pid_t
start_holder(int slots, enum slot_kind first, enum slot_kind last)
{
	bool has_slot = false;
	int ends[2];
	pid_t pid;

	ck_assert_int_eq(pipe(ends), 0);
	pid = fork();
	if (pid == 0) {
		slots_claim(slots, first);
		has_slot = slots_claim(slots, last);
		if (write(ends[1], &has_slot, 1) == 1 && has_slot)
			pause();
		_exit(0);
	}
	ck_assert_int_eq(read(ends[0], &has_slot, 1), 1);
	close(ends[0]);
	close(ends[1]);
	if (!has_slot)
		waitpid(pid, NULL, 0);
	return has_slot ? pid : 0;
}

static void
stop(pid_t pid)
{
	kill(pid, SIGKILL);
	waitpid(pid, NULL, 0);
}

TEST(a_kind_runs_out_alone_and_comes_back)
{
	int slots = slots_open();
	pid_t moved = start_holder(slots, SLOT_RENEWAL, SLOT_LOGOUT);
	pid_t holders[RENEWALS];

	ck_assert_int_gt(moved, 0);
	FOR_EACH_OF (holder, holders) {
		*holder = start_holder(slots, SLOT_RENEWAL, SLOT_RENEWAL);
		ck_assert_int_gt(*holder, 0);
	}
	ck_assert(!slots_claim(slots, SLOT_RENEWAL));
	ck_assert(slots_claim(slots, SLOT_LATE_LOGOUT));
	stop(holders[0]);
	ck_assert(slots_claim(slots, SLOT_RENEWAL));
	for (int i = 1; i < RENEWALS; i++)
		stop(holders[i]);
	stop(moved);
	close(slots);
}
