#include "inspect/haproxy_restart.h"

#include "base/process.h"
#include "deploy/systemd.h"
#include "host/restart_request.h"
#include "plan/plan.h"

#define TEST_MS 15000

static const char *
file_of(enum service service)
{
	return service == SERVICE_HAPROXY ? HAPROXY_CFG : LEADER_CFG;
}

struct process_result
haproxy_restart_test(const struct machine *machine, enum service service)
{
	bool has_users = service == SERVICE_HAPROXY && machine_has(machine, USERS_FILE);
	const char *file = BELOW(machine->root, file_of(service));
	const char *users = BELOW(machine->root, USERS_FILE);

	return process_capture(
	    ARGV("haproxy", "-c", "-f", file, has_users ? "-f" : NULL, users), TEST_MS);
}

static bool
could_start(const struct machine *machine, enum service service)
{
	const char *file = BELOW(machine->root, file_of(service));
	AUTO(process_result) result = haproxy_restart_test(machine, service);

	if (process_succeeded(&result))
		return true;
	log_warnx(
	    "%s is not restarted, because HAProxy %s %s; run \"cmonha-ui apply\"\n%s",
	    service_unit(service),
	    process_is_cut_short(&result) ? "has not finished its test of" : "rejects",
	    file, text_string(&result.output));
	return false;
}

static void
restart_if_requested(const struct machine *machine, enum service service)
{
	pid_t master = restart_request_remove(machine->root, service);

	if (!master || !could_start(machine, service) ||
	    systemd_main_pid(service) != master ||
	    systemd_has_job(service_unit(service)) ||
	    applied_is_changing(machine->root))
		return;
	log_warnx("restarting %s at the watcher's request", service_unit(service));
	systemd_restart(service);
}

void
haproxy_restart_run(const struct machine *machine)
{
	restart_if_requested(machine, SERVICE_LEADER);
	restart_if_requested(machine, SERVICE_HAPROXY);
}
