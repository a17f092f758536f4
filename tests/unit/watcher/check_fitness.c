/*
 * Whether this node may hold the virtual IP, as keepalived reads it, by what is known
 * of HAProxy and the network.
 */
#include "failover/fitness.h"

#include <sys/wait.h>
#include <unistd.h>

#include "base/network.h"
#include "scratch.h"
#include "unit.h"
#include "vrrp/vrrp_directory.h"

static struct fitness fitness;
static struct fitness_facts facts;

static void
begin(void)
{
	fitness = (struct fitness){.is_judged = false};
	facts = (struct fitness_facts){.has_address = true, .has_link = true};
}

static void
expect(enum liveness haproxy, bool fit)
{
	facts.haproxy = haproxy;
	facts.is_declared_fit = fitness_judge(&fitness, &facts);
	ck_assert_int_eq(facts.is_declared_fit, fit);
}

TEST_CASE(fitness)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
}

TEST(haproxy)
{
	begin();
	facts.is_declared_fit = true;
	/* Not known yet: what the unit wrote counts. */
	expect(LIVENESS_UNKNOWN, true);
	expect(LIVENESS_ANSWERS, true);
	expect(LIVENESS_SILENT, false);
	/* The unit has started another one, which does not answer either. */
	facts.is_declared_fit = true;
	expect(LIVENESS_SILENT, false);
	expect(LIVENESS_ANSWERS, true);
	facts.is_refused = true;
	expect(LIVENESS_ANSWERS, false);
	facts.is_refused = false;
	expect(LIVENESS_UNKNOWN, false);
	expect(LIVENESS_ANSWERS, true);
	/* The unit stops it: that is not contradicted. */
	facts.is_declared_fit = false;
	expect(LIVENESS_ANSWERS, false);
}

TEST(address)
{
	begin();
	expect(LIVENESS_ANSWERS, true);
	fitness_pass(&fitness, 1000);
	facts.has_address = false;
	expect(LIVENESS_ANSWERS, true);
	fitness_pass(&fitness, ADDRESS_GRACE_MS);
	expect(LIVENESS_ANSWERS, false);
	facts.has_address = true;
	expect(LIVENESS_ANSWERS, true);
}

TEST(link_goes_and_comes)
{
	begin();
	expect(LIVENESS_ANSWERS, true);
	facts.has_link = false;
	expect(LIVENESS_ANSWERS, false);
	facts.has_link = facts.reaches_peer = true;
	expect(LIVENESS_ANSWERS, true);
	facts.has_link = facts.reaches_peer = false;
	expect(LIVENESS_ANSWERS, false);
	facts.has_link = true;
	expect(LIVENESS_ANSWERS, false);
	/* The peers are off, as far as can be known. */
	fitness_pass(&fitness, NETWORK_FORWARDS_MS);
	expect(LIVENESS_ANSWERS, true);
}

/* HAProxy's unit and the watcher at the same moment: neither fails. */
TEST(two_writers)
{
	pid_t other;
	int status;

	scratch_empty();
	other = fork();
	ck_assert_int_ge(other, 0);
	for (int i = 0; i < 500; i++)
		if (vrrp_set_fit(scratch, i % 2) < 0)
			other ? ck_abort_msg("try %d failed", i) : _exit(1);
	if (!other)
		_exit(0);
	ck_assert_int_eq(waitpid(other, &status, 0), other);
	ck_assert_int_eq(status, 0);
	ck_assert(vrrp_is_fit(scratch));
}

TEST(a_drained_node_does_more_than_give_way)
{
	begin();
	facts.gives_way = true;
	expect(LIVENESS_ANSWERS, false);
	ck_assert(fitness_only_gives_way(&fitness));
	facts.is_drained = true;
	expect(LIVENESS_ANSWERS, false);
	ck_assert(!fitness_only_gives_way(&fitness));
}
