/* Which web UIs a proxy leaves out, by its probes of cc2 and cc3. */
#include "watch/exclusion.h"

#include "unit.h"

#define SERVER(name, status)                                                           \
	"b," name ",,,,,,,,,,,,,,,," status ",,,,,,,,,,81,,,,,,,,,,,\n"
#define BOTH_UP   SERVER("cc2", "UP") SERVER("cc3", "UP")
#define CC2_DOWN  SERVER("cc2", "DOWN") SERVER("cc3", "UP")
#define BOTH_DOWN SERVER("cc2", "DOWN") SERVER("cc3", "DOWN")
#define EXCLUDES  ";set table cmonha_ui_excluded key cc2:81"
#define ADMITS    ";clear table cmonha_ui_excluded key cc2:81"

enum { UI_OF_CC2, UI_OF_CC3, PROXY_OF_CC2, WAYS };
static struct ways ways;

static void
begin(void)
{
	memset(&ways, 0, sizeof(ways));
	ways.list.at[UI_OF_CC2] =
	    (struct way){.kind = WAY_TO_NODE, .node = "cc2", .forward = 81};
	ways.list.at[UI_OF_CC3] =
	    (struct way){.kind = WAY_TO_NODE, .node = "cc3", .forward = 81};
	ways.list.at[PROXY_OF_CC2] = (struct way){.kind = WAY_TO_PROXY, .node = "cc2"};
	ways.list.count = WAYS;
	ways.list.can_exclude = true;
}

static bool
orders(const char *servers, const char *expected)
{
	AUTO(text) report = {0}, commands = {0};

	text_addf(&report, "%s", servers);
	exclusion_tick(&ways, &report, &commands);
	return streq(text_string(&commands), expected);
}

START_TEST(from_the_second_round_until_it_works)
{
	ways.states[UI_OF_CC2].failed_rounds = 1;
	ck_assert(orders(BOTH_UP, ""));
	ways.states[UI_OF_CC2].failed_rounds = 2;
	ck_assert(orders(BOTH_UP, EXCLUDES));
	ck_assert(orders(CC2_DOWN, EXCLUDES));
	ways.states[UI_OF_CC2].failed_rounds = 0;
	ck_assert(orders(CC2_DOWN, ADMITS));
	ck_assert(orders(BOTH_UP, ""));
}
END_TEST

START_TEST(only_while_another_is_up_and_usable)
{
	ways.states[UI_OF_CC2].failed_rounds = 2;
	ck_assert(orders(BOTH_UP, EXCLUDES));
	ck_assert(orders(BOTH_DOWN, ADMITS));
	ways.states[UI_OF_CC3].failed_rounds = 1;
	ck_assert(orders(BOTH_UP, ""));
}
END_TEST

START_TEST(lost_frames_count_and_a_closed_proxy_port_does_not)
{
	ways.states[PROXY_OF_CC2].failed_rounds = 2;
	ck_assert(orders(BOTH_UP, ""));
	ways.states[PROXY_OF_CC2].fault.is_stalled = true;
	ck_assert(orders(BOTH_UP, EXCLUDES));
}
END_TEST

START_TEST(an_older_template_gets_no_commands)
{
	ways.list.can_exclude = false;
	ways.states[UI_OF_CC2].failed_rounds = 2;
	ck_assert(orders(BOTH_UP, ""));
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("exclusion");
	TCase *cases = tcase_create("exclusion");

	tcase_add_checked_fixture(cases, begin, NULL);
	tcase_add_test(cases, from_the_second_round_until_it_works);
	tcase_add_test(cases, only_while_another_is_up_and_usable);
	tcase_add_test(cases, lost_frames_count_and_a_closed_proxy_port_does_not);
	tcase_add_test(cases, an_older_template_gets_no_commands);
	suite_add_tcase(suite, cases);
	return suite;
}
