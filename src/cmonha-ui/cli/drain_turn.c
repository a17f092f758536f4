#include "cli/drain_turn.h"

#include "host/drain_intent.h"
#include "overview/view.h"

/*
 * Returns whether the drain of `node` comes before that of `self`. The active node goes
 * last, so that it is the one that refuses, and the virtual IP need not move. The
 * others go by name, on which even different cluster files agree.
 */
static bool
goes_before(const struct cluster *cluster, const struct answer *answers,
    const struct node *node, const struct node *self)
{
	bool node_holds =
	    view_takes_users(answers[node - cluster->nodes].status, cluster);
	bool self_holds =
	    view_takes_users(answers[self - cluster->nodes].status, cluster);

	return node_holds == self_holds ? strcmp(node->name, self->name) < 0
					: self_holds;
}

const struct node *
drain_turn_find_ahead(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const struct node *self)
{
	const struct node *ahead = NULL;

	FOR_EACH_NODE (node, cluster) {
		const json_t *status = answers[node - cluster->nodes].status;

		if (node != self && member_is(status, "drain_turn", DRAIN_CLAIMED))
			return node;
		if (member_is(status, "drain_turn", DRAIN_WAITING) &&
		    goes_before(cluster, answers, node, self))
			ahead = node;
	}
	return ahead;
}
