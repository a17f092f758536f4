#include "overview/settled_query.h"

#include <poll.h>

#include "base/waiting.h"
#include "overview/cluster_state.h"

/*
 * A request may wait for 3 s before the next one can show that users are served again.
 */
#define CATCH_UP_MS 4000
#define RETRY_MS    250

void
settled_query(const struct cluster *cluster, int milliseconds,
    struct answer answers[static NODES_MAX])
{
	clock_ms_t deadline = clock_now() + CATCH_UP_MS;
	WAITING("the nodes to report whether users are served");

	for (;; poll(NULL, 0, RETRY_MS)) {
		query_nodes(cluster, milliseconds, -1, answers);
		if (!clock_left(deadline) ||
		    !cluster_state_find(cluster, answers).is_lagging)
			return;
		query_free(answers);
	}
}
