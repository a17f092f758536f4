#include "hooks/s9s_hook.h"

#include "apply/readiness.h"
#include "base/loaded.h"
#include "base/member.h"
#include "lister/lister.h"
#include "overview/query.h"

/* A check that restarts, or a controller that does, will need the list again. */
#define LINGER_MS 10000

int
hook_s9s(const struct machine *machine)
{
	AUTO_FREE struct config *config =
	    config_create(&(struct config_options){.root = machine->root});
	clock_ms_t needed = clock_now();
	struct lister lister;

	if (!config->root_lists || config->unusable != REASONS)
		return 0;
	lister_init(&lister, config);
	/* After a change the watcher starts the unit again. */
	while (clock_now() - needed < LINGER_MS && !config_is_outdated(config) &&
	       !loaded_is_replaced()) {
		const char *reason;
		json_auto_t *status =
		    readiness_query_check(&config->address, config->cluster.check_port,
			query_time_limit(&config->cluster), &reason);
		struct list_demand demand = {member_is_true(status, "s9s.needed"),
		    member_is_true(status, "s9s.lacking")};

		lister_turn(&lister, demand);
		if (demand.needs_list)
			needed = clock_now();
	}
	return 0;
}
