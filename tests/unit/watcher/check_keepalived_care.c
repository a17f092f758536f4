#include "failover/keepalived_care.h"

#include <stdbool.h>
#include <string.h>

#include "unit.h"

static struct keepalived_care care;
static struct keepalived_facts facts;

static void
begin(void)
{
	care = (struct keepalived_care){.pause = 0};
	facts = (struct keepalived_facts){.is_declared_fit = true};
}

/* What is done in each second, as one letter. */
static void
expect(bool stuck, bool deaf, const char *wanted)
{
	facts.is_in_fault = stuck;
	facts.has_new_interface = deaf;
	for (const char *at = wanted; *at; at++) {
		const char *verb = keepalived_care(&care, &facts);
		char done = !verb                                        ? '-'
			    : strcmp(verb, "try-reload-or-restart") == 0 ? 'L'
									 : 'R';

		ck_assert_msg(done == *at, "second %d of %s: %c", (int)(at - wanted),
		    wanted, done);
	}
}

TEST_CASE(keepalived_care)
{
	tcase_add_checked_fixture(tcase, begin, NULL);
}

/* A site's track_interface may be the cause, which no further attempt would help. */
TEST(stuck_in_fault)
{
	expect(false, false, "-----");
	expect(true, false, "-L-R");
	for (int i = 0; i < 3600; i++)
		expect(true, false, "-");
}

TEST(the_attempts_do_not_start_the_count_again)
{
	expect(true, false, "-L");
	expect(false, false, "-");
	expect(true, false, "-R");
	expect(false, false, "-----");
	expect(true, false, "----------");
	expect(true, true, "-R");
	expect(true, false, "----------");
}

TEST(a_later_fault_gets_new_attempts)
{
	expect(true, false, "-L-R--");
	for (int i = 0; i < KEEPALIVED_CALM_SECONDS; i++)
		expect(false, false, "-");
	expect(true, false, "-L-R--");
	facts = (struct keepalived_facts){.lacks_address = true};
	expect(true, false, "-");
	facts = (struct keepalived_facts){.is_declared_fit = true};
	expect(true, false, "-L-R--");
}

TEST(another_interface)
{
	expect(false, true, "-R-R");
	expect(false, false, "-");
	expect(true, true, "-R");
}

/* FAULT is what it should be in then. */
TEST(unfit)
{
	facts.is_declared_fit = false;
	expect(true, false, "-----");
	facts.is_active = true;
	expect(false, false, "-R-R");
}
