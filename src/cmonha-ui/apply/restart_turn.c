#include "apply/restart_turn.h"

#include "cluster/finding.h"
#include "overview/view.h"

/* Without its watcher a node would never take its turn. */
static bool
has_announced(const json_t *status)
{
	return member_is_true(status, "restart_pending") &&
	       member_is(status, "watch", "current");
}

/*
 * The note disappears when the old process exits, whereas the announcement lasts until
 * the new process is ready.
 */
static bool
has_begun(const json_t *status)
{
	return findings_count(member(status, "notes"), "restart-pending") == 0;
}

bool
restart_turn_has_come(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const struct node *self)
{
	bool has_holder = false;

	FOR_EACH_NODE (node, cluster) {
		const json_t *status = answers[node - cluster->nodes].status;

		if (node == self)
			continue;
		if (view_takes_users(status, cluster))
			has_holder = true;
		else if (has_announced(status) && (node < self || has_begun(status)))
			return false;
	}
	return has_holder;
}
