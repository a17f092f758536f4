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

/* The address has come back: first a reload, then a restart, then ever more seldom. */
TEST(stuck_in_fault)
{
	int restarts = 0;

	expect(false, false, "-----");
	expect(true, false, "-L-R---R-------R");
	for (int i = 0; i < 3600; i++)
		restarts += keepalived_care(&care, &facts) != NULL;
	ck_assert_int_le(restarts, 62);
	ck_assert_int_ge(restarts, 59);
	expect(false, false, "-");
	expect(true, false, "-L-R");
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
