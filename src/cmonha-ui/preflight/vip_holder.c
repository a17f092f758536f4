#include "preflight/vip_holder.h"

#include <string.h>

#include "base/neighbour.h"
#include "base/network.h"
#include "cluster/finding.h"

#define QUERY_MS 600

/* Whether the address is in a network of the VIPs' interface. */
static bool
is_on_link(const struct host_facts *facts, const struct address *address)
{
	FOR_EACH_IN (local, facts->addresses)
		if (streq(local->interface, facts->interface) &&
		    prefix_contains(&local->prefix, address))
			return true;
	return false;
}

static bool
has_check(const struct cluster *cluster, const struct host_facts *facts,
    const struct address *address)
{
	return network_accepts_from(cluster_source(cluster, facts->addresses, address),
	    address, cluster->check_port, QUERY_MS);
}

/*
 * Whether the holder may be a node that this one replaces, which no file here names: it
 * has a check, and so has another node, so the cluster exists. The watcher waits for
 * it.
 */
static bool
may_be_replaced(const struct cluster *cluster, const struct cluster *applied,
    const struct host_facts *facts, const struct address *vip)
{
	bool is_in_use = !applied->node_count || cluster_has_vip(applied, vip);

	if (!is_in_use || !has_check(cluster, facts, vip))
		return false;
	FOR_EACH_NODE (node, cluster)
		if (node != facts->self && has_check(cluster, facts, &node->address))
			return true;
	return false;
}

/*
 * Whoever answers for a VIP must be a peer: have the MAC address by which a peer
 * answers for its own address, or VRRP's for the router ID (RFC 5798, 7.3), which
 * keepalived uses with use_vmac. A router that answers for every address (proxy ARP)
 * answers for the peers too. That another machine has it is certain only if all peers
 * are on the link.
 */
void
vip_holder_check(const struct cluster *cluster, const struct cluster *applied,
    const struct host_facts *facts, struct place place, struct problems *problems)
{
	const unsigned char vmac[] = {
	    0, 0, 0x5e, 0, 1, (unsigned char)cluster->virtual_router_id};
	struct neighbour list[ALLOWED_MAX + 2 * NODES_MAX];
	size_t count = 0, vips;
	bool certain = true;

	FOR_EACH_IN (vip, &cluster->vips)
		if (!network_find(facts->addresses, &vip->address))
			list[count++] = (struct neighbour){.address = vip->address};
	vips = count;
	FOR_EACH_NODE (node, cluster) {
		if (node == facts->self)
			continue;
		list[count++] = (struct neighbour){.address = node->address};
		if (node->roles & NODE_PROXY && !is_on_link(facts, &node->address))
			certain = false;
	}
	/* A node that is taken out of the file may still be the active one. */
	for (size_t i = 0; i < applied->node_count; i++)
		if (!network_find(facts->addresses, &applied->nodes[i].address))
			list[count++] =
			    (struct neighbour){.address = applied->nodes[i].address};
	if (vips == 0 || neighbour_query(facts->interface, &facts->self->address, list,
			     count, vips, QUERY_MS) < 0)
		return;
	for (size_t i = 0; i < vips; i++) {
		const unsigned char *mac = list[i].mac;
		bool peer = memcmp(mac, vmac, 4) == 0 && mac[5] == vmac[5];
		const char *name = ADDRESS_TEXT(&list[i].address);

		for (size_t n = vips; n < count; n++)
			peer = peer || (list[n].answered &&
					   memcmp(list[n].mac, mac, MAC_LENGTH) == 0);
		if (!list[i].answered || peer)
			continue;
		if (may_be_replaced(cluster, applied, facts, &list[i].address)) {
			/* Otherwise it may just as well be a peer. */
			if (certain)
				problem_warning(problems, place,
				    "%s is on a node that this file does not have: when the other nodes have this file, run \"cmonha-ui remove\" there" OR_SECOND_INTERFACE,
				    name);
			continue;
		}
		(certain ? problem_error : problem_warning)(problems, place,
		    "%s is used by another machine, with the MAC address "
		    "%02x:%02x:%02x:%02x:%02x:%02x, which %s a node of this cluster: "
		    "choose another virtual IP, or remove it there if that host does not need it" OR_SECOND_INTERFACE,
		    name, mac[0], mac[1], mac[2], mac[3], mac[4], mac[5],
		    certain ? "is not" : "seems not to be");
	}
}
