#include "inspect/haproxy_restart.h"

#include "base/process.h"
#include "deploy/service.h"
#include "host/restart_request.h"
#include "plan/plan.h"

#define TEST_MS 15000

static bool
could_start(const struct machine *machine, enum service service)
{
	bool is_proxy = service == SERVICE_HAPROXY;
	bool has_users = is_proxy && machine_has(machine, USERS_FILE);
	const char *file = BELOW(machine->root, is_proxy ? HAPROXY_CFG : LEADER_CFG);
	const char *users = BELOW(machine->root, USERS_FILE);
	AUTO(process_result) result = process_capture(
	    ARGV("haproxy", "-c", "-f", file, has_users ? "-f" : NULL, users), TEST_MS);

	if (process_succeeded(&result))
		return true;
	log_warnx(
	    "%s is not restarted, because HAProxy rejects %s; run \"cmonha-ui apply\"\n%s",
	    service_unit(service), file, text_string(&result.output));
	return false;
}

static void
restart_if_requested(const struct machine *machine, enum service service)
{
	pid_t master = restart_request_remove(machine->root, service);

	if (!master || !could_start(machine, service) ||
	    service_main_pid(service) != master ||
	    service_has_job(service_unit(service)) || machine_is_locked(machine))
		return;
	log_warnx("restarting %s at the watcher's request", service_unit(service));
	service_restart(service);
}

void
haproxy_restart_run(const struct machine *machine)
{
	restart_if_requested(machine, SERVICE_LEADER);
	restart_if_requested(machine, SERVICE_HAPROXY);
}
