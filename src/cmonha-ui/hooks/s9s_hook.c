#include "hooks/s9s_hook.h"

#include <sysexits.h>

#include "base/loaded.h"
#include "base/process.h"
#include "compat/migration.h"
#include "deploy/systemd.h"
#include "s9s/s9s_poller.h"

/* A check that restarts, or a controller that does, will need the list again. */
#define LINGER_MS 10000

#define PROGRAM "/usr/sbin/cmonha-ui"

int
hook_s9s(const struct machine *machine)
{
	AUTO_FREE struct config *config =
	    config_create(&(struct config_options){.root = machine->root});
	clock_ms_t stays_until = clock_now() + LINGER_MS;
	AUTO(s9s_poller) poller = {0};

	if (!config->root_lists || config->unusable != REASONS)
		return 0;
	if (migration_convert_refusals(machine) < 0)
		return EX_CANTCREAT;
	/* Unlike the other hooks, this one stays resident. */
	process_limit_output(PROCESS_OUTPUT_LIMIT);
	s9s_poller_init(&poller, config);
	log_limit_repeats();
	while (!config_is_outdated(config) && !loaded_is_replaced()) {
		struct list_demand demand = s9s_poller_find_demand(config);
		bool is_idle = !demand.needs_list && clock_left(stays_until) == 0;

		/* Only the watcher would start the unit again. */
		if (is_idle && systemd_is_active(SERVICE_WATCH))
			return 0;
		s9s_poller_turn(&poller, demand);
		if (demand.needs_list || is_idle)
			stays_until = clock_now() + LINGER_MS;
	}
	execl(PROGRAM, PROGRAM, "hook", "s9s", (char *)NULL);
	log_warn("cannot execute " PROGRAM);
	return EX_OSERR;
}
