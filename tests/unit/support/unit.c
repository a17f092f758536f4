#include "unit.h"

#include "test_clock.h"

static Suite *suite;
static TCase *current_case;

TCase *
unit_new_case(const char *name)
{
	if (!suite)
		suite = suite_create("unit");
	current_case = tcase_create(name);
	suite_add_tcase(suite, current_case);
	return current_case;
}

TCase *
unit_current_case(void)
{
	return current_case ? current_case : unit_new_case("all");
}

int
main(void)
{
	SRunner *runner = srunner_create(suite);
	int failed;

	test_clock_start();
	srunner_run_all(runner, CK_ENV);
	test_clock_stop();
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed ? 1 : 0;
}
