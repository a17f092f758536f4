#include "hooks/start_backoff.h"

#include "planned.h"
#include "test_clock.h"
#include "unit.h"

/* Returns the seconds for which the last of so many starts has paused. */
static clock_ms_t
start(enum service service, int count)
{
	clock_ms_t begun = 0;

	scratch_put("root/run/cmonha-ui/other", "", 0644);
	while (count--) {
		begun = clock_now();
		start_backoff_wait(&rooted_machine, service);
	}
	return (clock_now() - begun) / 1000;
}

START_TEST(slows_only_a_lasting_failure)
{
	int lock;

	ck_assert_int_eq(start(SERVICE_HAPROXY, 30), 0);
	ck_assert_int_eq(start(SERVICE_HAPROXY, 3), 2);
	lock = machine_lock(&rooted_machine, 0);
	ck_assert_int_eq(start(SERVICE_HAPROXY, 50), 0);
	close_descriptor(&lock);
	ck_assert_int_eq(start(SERVICE_HAPROXY, 1), 30);
	ck_assert_int_eq(start(SERVICE_KEEPALIVED, 1), 0);
	test_clock_jump(3500);
	ck_assert_int_eq(start(SERVICE_HAPROXY, 1), 0);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("start_backoff");
	TCase *cases = tcase_create("start_backoff");

	tcase_add_unchecked_fixture(cases, scratch_create, scratch_remove);
	tcase_add_checked_fixture(cases, rooted_begin, rooted_end);
	tcase_add_test(cases, slows_only_a_lasting_failure);
	suite_add_tcase(suite, cases);
	return suite;
}
