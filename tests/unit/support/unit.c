#include "unit.h"

#include "test_clock.h"

int
main(void)
{
	SRunner *runner = srunner_create(unit_suite());
	int failed;

	test_clock_start();
	srunner_run_all(runner, CK_ENV);
	test_clock_stop();
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed ? 1 : 0;
}
