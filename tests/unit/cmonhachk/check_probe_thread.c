/*
 * The probe in its thread: rounds begin on request, one at a time, and can be aborted.
 */
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "clustercontrol/timing.h"
#include "role/probe_thread.h"
#include "probed.h"
#include "unit.h"

static void
begin(void)
{
	begin_controllers(0);
	config->cluster.deadline = PATIENCE;
}

TEST_CASE(probe_thread)
{
	tcase_add_checked_fixture(tcase, begin, end_controllers);
}

/* A client that finds the old verdict expired just then must not begin a second round.
 */
TEST(unread_verdict_is_read_first)
{
	eventfd_t times;
	int ready = eventfd(0, EFD_CLOEXEC);
	struct probe_thread *probe_thread;
	struct pollfd state = {.fd = ready, .events = POLLIN};

	probe_thread = probe_thread_start(config, ready);
	probe_thread_request(probe_thread);
	ck_assert_int_eq(poll(&state, 1, PATIENCE), 1);
	probe_thread_request(probe_thread);
	ck_assert_int_eq(eventfd_read(ready, &times), 0);
	ck_assert_int_eq(poll(&state, 1, 2 * PEER_GRACE_MS), 0);
	ck_assert(probe_thread_read(probe_thread, &verdict));
	ck_assert_int_eq(verdict.role, ROLE_LEADER);
	ck_assert_int_eq(own.pings, 1);
	probe_thread_request(probe_thread);
	ck_assert_int_eq(poll(&state, 1, PATIENCE), 1);
	ck_assert_int_eq(own.pings, 2);
	probe_thread_stop(probe_thread);
	close(ready);
}

/* Each begins when the verdict before has expired, and only news are reported. */
TEST(rounds_repeat)
{
	int ready = eventfd(0, EFD_CLOEXEC);
	struct probe_thread *probe_thread = probe_thread_start(config, ready);
	struct pollfd state = {.fd = ready, .events = POLLIN};
	clock_ms_t begin = clock_now();
	eventfd_t times;
	int pings;

	probe_thread_repeat(probe_thread, true);
	while (own.pings < 4 && clock_left(begin + PATIENCE) > 0)
		poll(NULL, 0, 1);
	ck_assert_int_ge(own.pings, 4);
	ck_assert_int_ge(clock_now() - begin, 3 * VERDICT_LIFE_MS);
	ck_assert_int_eq(eventfd_read(ready, &times), 0);
	ck_assert_uint_eq(times, 1);
	ck_assert(probe_thread_read(probe_thread, &verdict));
	ck_assert_int_eq(verdict.role, ROLE_LEADER);
	fake_cmon_reply_status(&own, "CmonControllerFollower");
	ck_assert_int_eq(poll(&state, 1, PATIENCE), 1);
	ck_assert(probe_thread_read(probe_thread, &verdict));
	ck_assert_int_eq(verdict.role, ROLE_FOLLOWER);
	probe_thread_repeat(probe_thread, false);
	poll(NULL, 0, VERDICT_LIFE_MS);
	pings = own.pings;
	poll(NULL, 0, 3 * VERDICT_LIFE_MS);
	ck_assert_int_eq(own.pings, pings);
	probe_thread_stop(probe_thread);
	close(ready);
}

/* However many requests there are while a round runs, it is one round. */
TEST(requests_share_a_round)
{
	int ready = eventfd(0, EFD_CLOEXEC);
	struct probe_thread *probe_thread = probe_thread_start(config, ready);
	struct pollfd state = {.fd = ready, .events = POLLIN};

	own.delay = PEER_GRACE_MS;
	for (int i = 0; i < 10; i++)
		probe_thread_request(probe_thread);
	ck_assert_int_eq(poll(&state, 1, PATIENCE), 1);
	ck_assert(probe_thread_read(probe_thread, &verdict));
	ck_assert_uint_eq(verdict.rounds, 1);
	ck_assert_int_eq(own.pings, 1);
	probe_thread_stop(probe_thread);
	close(ready);
}

/* Its deadline is far away, and its controller never replies. */
TEST(stopping_aborts_a_round)
{
	int ready = eventfd(0, EFD_CLOEXEC);
	struct probe_thread *probe_thread;
	struct pollfd state = {.fd = ready, .events = POLLIN};
	clock_ms_t begin = clock_now();

	own.hangs = true;
	config->cluster.deadline = 10 * PATIENCE;
	probe_thread = probe_thread_start(config, ready);
	probe_thread_request(probe_thread);
	while (own.pings == 0 && clock_left(begin + PATIENCE) > 0)
		poll(NULL, 0, 1);
	ck_assert_int_eq(own.pings, 1);
	probe_thread_stop(probe_thread);
	ck_assert_int_lt(clock_now() - begin, 2 * PATIENCE);
	ck_assert_int_eq(poll(&state, 1, 0), 0);
	close(ready);
}
