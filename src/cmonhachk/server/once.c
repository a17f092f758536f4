#include "server/once.h"

#include <stdio.h>

#include "clustercontrol/timing.h"
#include "role/probe.h"
#include "server/status_json.h"

int
once_print(const struct config *config, bool json)
{
	clock_ms_t begin = clock_now();
	struct counters counters = {.started = begin, .since = begin};
	struct probe *probe = probe_create(config);
	AUTO(text) output = {0};
	struct node_state node;
	struct verdict verdict;
	struct status status = {.config = config,
	    .verdict = &verdict,
	    .counters = &counters,
	    .node = &node};

	/* A person can wait for a slow controller, its peers and s9s. */
	probe_round(probe, begin + (2 + S9S_REQUESTS) * REPLY_MS, &verdict);
	probe_free(probe);
	if (json) {
		node_state_init(&node, "");
		status_json_add(&output, &status);
		node_state_clear(&node);
	} else {
		text_addf(&output, "%s: %s (%s) by %s in %lld ms\n", config->name,
		    role_name(verdict.role), reason_name(verdict.reason),
		    source_name(verdict.source), (long long)(clock_now() - begin));
		verdict_explain(&output, &verdict);
		if (reason_remedy(verdict.reason))
			text_addf(&output, " If this persists, %s.",
			    reason_remedy(verdict.reason));
		text_addf(&output, "\n");
	}
	fputs(text_string(&output), stdout);
	if (verdict.role == ROLE_UNKNOWN)
		return 2;
	return verdict.role == ROLE_LEADER ? 0 : 1;
}
