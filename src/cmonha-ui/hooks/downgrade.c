#include "hooks/downgrade.h"

#include <sysexits.h>

#include "apply/generation.h"
#include "apply/recovery.h"
#include "base/process.h"
#include "cluster/ini.h"
#include "deploy/managed_file.h"
#include "deploy/systemd.h"
#include "host/drain.h"
#include "host/watch_report.h"
#include "plan/applied.h"
#include "programs/ccmgr.h"
#include "programs/haproxy_secrets.h"
#include "programs/redirection.h"
#include "programs/served_certificate.h"
#include "programs/xinetd.h"
#include "vrrp/vrrp_directory.h"

#define EDIT_MS 5000
#define DELETE_KEYS                                                                    \
	"/^[[:space:]]*(follow|leader_port|certificate|key|shared_login|rpc_address)[[:space:]]*=/d"

static int
make_plain(const struct machine *machine, const char *path)
{
	AUTO(plan_file) file = {0};
	AUTO(text) typed = {0};

	if (managed_file_read(machine, path, &file) < 0)
		return -1;
	text_add(&typed, &file.content);
	text_clear(&file.content);
	ini_make_plain(&typed, &file.content);
	if (text_equal(&typed, &file.content))
		return 0;
	if (streq(path, CLUSTER_FILE))
		log_info(
		    "rewriting " CLUSTER_FILE " without capitals and quotes, which "
		    "the earlier version refuses; the settings stay the same");
	return managed_file_write(machine, path, &file);
}

int
downgrade_before_quotes(const struct machine *machine)
{
	AUTO_CLOSE int lock = -1;
	int status = machine_require_lock(machine, LOCK_WAIT_MS, &lock), result;
	AUTO_FREE char *generations = file_list(BELOW(machine->root, GENERATIONS));

	if (status)
		return status;
	/* The earlier version would never remove this file. */
	machine_remove(machine, REDIRECTION_FILE);
	result = make_plain(machine, CLUSTER_FILE_APPLIED);
	result |= make_plain(machine, CLUSTER_FILE);
	result |= make_plain(machine, ROLLED_BACK_FILE);
	/* The earlier version reads these copies for a rollback. */
	FOR_EACH_WORD (name, generations, "/")
		if (strchr("0123456789", *name))
			result |= make_plain(
			    machine, PATH(GENERATIONS "/%s/cluster.conf", name));
	return result < 0 ? EX_CANTCREAT : 0;
}

int
downgrade_before_follow(const struct machine *machine)
{
	const char *applied = BELOW(machine->root, CLUSTER_FILE_APPLIED);
	int result;

	/*
	 * The keys are deleted first, or cmonha-ui-follow.service would redirect the
	 * web UI again.
	 */
	if (file_exists(applied))
		free(process_read(
		    ARGV("sed", "-i", "-E", DELETE_KEYS, applied), EDIT_MS));
	result = ccmgr_restore(machine);
	if (machine->services) {
		result |= systemd_stop_or_reload(SERVICE_LEADER);
		systemd_stop_unit(UNIT_ADDRESS);
		systemd_stop_unit(UNIT_WEB_UI_PATH);
	} else {
		systemd_disable(machine, SERVICE_LEADER);
	}
	result |= served_certificate_remove(machine);
	result |= machine_remove(machine, CONFIG_DIRECTORY "/leader.cfg");
	result |= machine_remove(machine, CONFIG_DIRECTORY "/address.nft");
	return result < 0 ? EX_OSERR : 0;
}

static void
stop_new_units(const struct machine *machine)
{
	/* The last report of a node that is no proxy would be taken for a problem. */
	if (!machine_has(machine, KEEPALIVED_CONF)) {
		systemd_stop_or_reload(SERVICE_WATCH);
		machine_remove(machine, WATCH_REPORT_FILE);
	}
	systemd_stop_unit(UNIT_LEADER_TARGET);
	systemd_stop_unit(UNIT_ROLLOUT);
	systemd_stop_unit(UNIT_XINETD_GUARD);
}

static int
leave_generations(const struct machine *machine)
{
	AUTO(plan) installed = {0};

	if (recovery_run(machine, WHOLE_SCOPE) == RECOVERY_FAILED ||
	    generation_read(machine, GENERATION_INSTALLED, &installed) < 0)
		return -1;
	/* The socket and files that are kept for other nodes would be left behind. */
	if (machine->services && installed.services[SERVICE_OLD_PORT_SOCKET])
		systemd_stop_or_reload(SERVICE_OLD_PORT_SOCKET);
	FOR_EACH_FILE (file, &installed) {
		if (file->service == SERVICE_OLD_PORT_SOCKET ||
		    streq(file->target, ROLLOUT_FILE))
			file->wanted = false;
		if (managed_file_install(machine, file, false) < 0)
			return -1;
	}
	return generation_finish(machine, 0);
}

int
downgrade_before_generations(const struct machine *machine)
{
	AUTO_CLOSE int lock = -1;
	int status = machine_require_lock(machine, LOCK_WAIT_MS, &lock);

	machine_remove(machine, DRAIN_FILE);
	machine_remove(machine, ROLLED_BACK_FILE);
	machine_remove(machine, XINETD_STOPPED_FILE);
	/* The old version would let the copy go stale until the next upgrade. */
	vrrp_forget_instance(machine->root);
	if (machine->services)
		stop_new_units(machine);
	if (status)
		return status;
	return leave_generations(machine) < 0 ? EX_CANTCREAT
					      : users_file_withdraw(machine);
}
