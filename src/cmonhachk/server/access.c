#include "server/access.h"

bool
access_allows(const struct config *config, const struct address *client)
{
	const struct cluster *cluster = &config->cluster;

	if (config->allow_all || address_is_loopback(client) ||
	    network_find(&config->local, client) || cluster_node_at(cluster, client))
		return true;
	FOR_EACH_NODE (node, &config->rollout)
		if (address_equal(node, client))
			return true;
	/* The address alone: its length is that of a whole subnet. */
	FOR_EACH_IN (vip, &cluster->vips)
		if (address_equal(&vip->address, client))
			return true;
	FOR_EACH_IN (prefix, &cluster->allow)
		if (prefix_contains(prefix, client))
			return true;
	return false;
}
