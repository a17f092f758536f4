#include "failover/withdrawal.h"

#include <sys/param.h>

#define UNHEARD_QUERIES 3

static size_t
count_unheard(const struct withdrawal_facts *facts, unsigned roles)
{
	size_t count = 0;

	FOR_EACH_NODE (node, facts->cluster)
		count +=
		    node != facts->self && node->roles & roles &&
		    facts->silences[node - facts->cluster->nodes] >= UNHEARD_QUERIES;
	return count;
}

/*
 * Returns whether the nodes that this one cannot reach may have a leader and a proxy
 * among them. Normally that takes a majority of the controllers. With "quorum = no" one
 * controller can lead. A proxy that still reaches most nodes then takes the others for
 * dead, or else the loss of the leader would withdraw every proxy.
 */
static bool
may_be_cut_off(const struct withdrawal_facts *facts)
{
	const struct cluster *cluster = facts->cluster;
	size_t controllers = count_unheard(facts, NODE_CONTROLLER);
	size_t nodes = count_unheard(facts, NODE_CONTROLLER | NODE_PROXY);

	if (!facts->has_joined || !count_unheard(facts, NODE_PROXY))
		return false;
	return 2 * controllers > cluster_count(cluster, NODE_CONTROLLER) ||
	       (!cluster->quorum && controllers && 2 * nodes >= cluster->node_count);
}

static bool
hears_healthy_proxy(const struct withdrawal_facts *facts)
{
	for (size_t i = 0; i < facts->cluster->node_count; i++)
		if (&facts->cluster->nodes[i] != facts->self &&
		    facts->silences[i] < UNHEARD_QUERIES &&
		    facts->proxies[i] == PROXY_HEALTHY)
			return true;
	return false;
}

void
withdrawal_tick(struct withdrawal *withdrawal, const struct withdrawal_facts *facts)
{
	int longer = MIN(withdrawal->worse, INT_MAX - 1) + 1;

	/* A node that is cut off has no reports to wait for. */
	if (facts->defect && may_be_cut_off(facts))
		withdrawal->worse = MAX(longer, WITHDRAWAL_SECONDS);
	else
		withdrawal->worse =
		    facts->defect && hears_healthy_proxy(facts) ? longer : 0;
	withdrawal->defect = facts->defect;
	withdrawal->is_impaired = withdrawal->worse >= WITHDRAWAL_SECONDS;
	withdrawal->yields =
	    withdrawal->is_impaired && facts->cluster->yield_when_impaired;
}
