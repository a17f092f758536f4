#include "watch/holder_findings.h"

#include <strings.h>

#include "cluster/finding.h"

/*
 * Returns whether another node has one of the holder's addresses. One node may answer
 * on two interfaces.
 */
static bool
shares_with_node(const struct holders *holders, const struct holder *holder)
{
	FOR_EACH_IN (other, holders)
		if (other != holder && other->is_node &&
		    holder_vips(other) & holder_vips(holder) &&
		    !address_equal(&other->address, &holder->address))
			return true;
	return false;
}

/*
 * Returns an allocated string such as "10.0.0.101 (02:00:0a:00:00:65) has the virtual
 * IP 10.0.0.200".
 */
static char *
describe(const struct vip_monitor *monitor, const struct holder *holder)
{
	char address[ADDRESS_TEXT_MAX] = "a machine", vip[ADDRESS_TEXT_MAX];
	const unsigned char *mac = holder->mac;

	if (holder->address.family != AF_UNSPEC)
		address_format(&holder->address, address);
	address_format(
	    &monitor->instance.vips.at[ffs((int)holder_vips(holder)) - 1], vip);
	return format_string("%s (%02x:%02x:%02x:%02x:%02x:%02x) has the virtual IP %s",
	    address, mac[0], mac[1], mac[2], mac[3], mac[4], mac[5], vip);
}

void
holder_findings_add(json_t *findings, const struct vip_monitor *monitor,
    const struct settings *settings, bool is_here)
{
	const struct holders *holders = &monitor->holders;

	FOR_EACH_IN (holder, holders) {
		bool is_second = is_here || shares_with_node(holders, holder);
		AUTO_FREE char *has = NULL;

		if (!holder_vips(holder) || (!is_second && holders->hearing))
			continue;
		has = describe(monitor, holder);
		if (!holder->is_node)
			finding_add(findings, "foreign-holder", NULL,
			    "%s, but is not a node of this cluster", has);
		else if (vrrp_addresses_find(&settings->peers, &holder->address) < 0)
			finding_add(findings, "unlisted-holder", NULL,
			    "%s, but is not a proxy node in this cluster file", has);
		else if (is_second)
			finding_add(findings, "two-holders", NULL,
			    "%s, and so has %s node", has,
			    is_here ? "this" : "another");
		else
			finding_add(findings, "unheard-holder", NULL,
			    "%s, but this node receives no VRRP from it, or none that matches its settings",
			    has);
	}
}
