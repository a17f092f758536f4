#include "inspect/check_restart.h"

#include <signal.h>

#include "apply/readiness.h"
#include "base/listener_program.h"
#include "deploy/systemd.h"
#include "plan/applied.h"
#include "plan/plan.h"

#define ANSWER_MS    1000
#define PROGRAMS_MAX 8

/* "killall xinetd" looks like a stop, but only a stop by systemd reaches the guard. */
static bool
was_stopped(enum service listener)
{
	if (systemd_has_job(service_unit(listener)))
		return true;
	return systemd_is_withdrawn(listener) &&
	       (listener != SERVICE_XINETD ||
		   !systemd_unit_is_active(UNIT_XINETD_GUARD));
}

bool
check_restart_run(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	enum service listener =
	    machine_has(machine, XINETD_FILE) ? SERVICE_XINETD : SERVICE_CHECK_SOCKET;
	struct listener_program programs[PROGRAMS_MAX];
	int port = applied->cluster.check_port;
	size_t count;

	if (!applied->self || readiness_check_is_alive(port, ANSWER_MS))
		return false;
	count = listener_programs(&address_any, port, programs, PROGRAMS_MAX);
	FOR_EACH (program, programs, count) {
		if (!streq(program->name, "cmonhachk"))
			continue;
		log_warnx(
		    "cmonhachk (process %d) does not answer: killing it, so that it is started again",
		    program->pid);
		return kill(program->pid, SIGKILL) == 0;
	}
	/* Another program has the port, which status reports. */
	FOR_EACH (program, programs, count)
		if (!program->inherited && !streq(program->name, "xinetd") &&
		    !streq(program->name, "systemd"))
			return false;
	if (was_stopped(listener))
		return false;
	log_warnx("%s no longer serves the health check: restarting it",
	    service_unit(listener));
	return systemd_revive(listener) == 0;
}
