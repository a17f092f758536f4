/*
 * cmonha-ui-hist: the history service. The kernel would truncate a longer process name.
 */
#include <sysexits.h>

#include "base/log.h"
#include "base/process.h"
#include "measurement/measurement.h"

int
main(int argc, char **argv)
{
	(void)argv;
	process_prepare();
	if (argc > 1)
		log_fatal(EX_USAGE, "this service takes no arguments");
	measurement_run();
}
