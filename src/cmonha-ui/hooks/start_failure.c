#include "hooks/start_failure.h"

#include "base/process.h"
#include "host/ports.h"
#include "host/selinux.h"
#include "inspect/haproxy_restart.h"
#include "plan/applied.h"

static int
explain(const struct machine *machine, enum service service)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	AUTO(process_result) test = haproxy_restart_test(machine, service);
	struct ports ports = service_ports(service, &applied->cluster);
	struct problems problems = {.file = service_unit(service)};
	const struct trusted_users nobody = {0};

	FOR_EACH_LINE (line, text_string(&test.output))
		if (starts_with(line, "[ALERT]"))
			log_warnx("%s", line);
	FOR_EACH_IN (port, &ports)
		ports_check(service_address(service), *port, false, WHOLE_FILE, &nobody,
		    problem_error, &problems);
	problems_print(&problems);
	/* The test above has run unconfined, and so misses what SELinux denies. */
	selinux_explain_failure(machine->root);
	return 0;
}

int
hook_haproxy_failed(const struct machine *machine)
{
	return explain(machine, SERVICE_HAPROXY);
}

int
hook_leader_failed(const struct machine *machine)
{
	return explain(machine, SERVICE_LEADER);
}
