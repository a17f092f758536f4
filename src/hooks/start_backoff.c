#include "hooks/start_backoff.h"

#include <poll.h>

#include "base/member.h"

/* A process that has lived for this long has started successfully. */
#define SUCCESS_MS   3000
#define FREE_STARTS  30
#define STEP_MS      1000
#define PAUSE_MAX_MS 30000
#define POLL_MS      200

void
start_backoff_wait(const struct machine *machine, enum service service)
{
	const char *path = PATH(
	    "%s" RUNTIME_DIRECTORY "/%s.starts", machine->root, service_unit(service));
	json_auto_t *last = members_read(path), *next = NULL;
	json_int_t failures = 0;
	clock_ms_t deadline;

	if (last && clock_now() - member_integer(last, "at") < SUCCESS_MS)
		failures = member_integer(last, "failures") + 1;
	if (failures > FREE_STARTS + PAUSE_MAX_MS / STEP_MS)
		failures = FREE_STARTS + PAUSE_MAX_MS / STEP_MS;
	deadline = clock_now() + (failures - FREE_STARTS) * STEP_MS;
	/* An apply probably brings the repair, and waits for this start. */
	while (clock_left(deadline) > 0 && !machine_is_locked(machine))
		poll(NULL, 0, POLL_MS);
	next = json_pack(
	    "{s:I, s:I}", "at", (json_int_t)clock_now(), "failures", failures);
	if (machine_has(machine, RUNTIME_DIRECTORY))
		members_write(path, next);
}
