#include "firewall/new_address.h"

#include "firewall/own_address.h"
#include "plan/applied.h"

static bool
is_new(const struct applied *applied, const struct address *vip)
{
	return !applied->self || !(applied->self->roles & NODE_PROXY) ||
	       !cluster_has_vip(&applied->cluster, vip);
}

void
new_address_find(const struct cluster *cluster, const struct node *self,
    const struct host_facts *facts, json_t *findings)
{
	AUTO_FREE struct applied *applied = applied_read("");
	AUTO(flows) flows = flows_list(cluster, self, facts);
	AUTO(ruleset) ruleset = {0};

	FOR_EACH_IN (vip, &cluster->vips) {
		if (!(self->roles & NODE_PROXY) || !is_new(applied, &vip->address))
			continue;
		if (!ruleset.chains)
			ruleset = ruleset_read(cluster);
		own_address_find_exposed(
		    &ruleset, cluster, self, &vip->address, &flows, findings);
	}
}
