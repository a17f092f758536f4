#include "firewall/flows.h"

#include <stdio.h>

#include "base/network.h"
#include "cluster/services.h"
#include "plan/default_ports.h"

/* A proxy's firewall sees ports 443 and 80 of the virtual IP under other numbers. */
static struct ports
list_proxy_ports(const struct cluster *cluster, const struct default_ports *defaults)
{
	struct ports ports = cluster_ports(cluster, PORT_LISTEN);

	ports_add(&ports, defaults->tls ? REDIRECT_TLS_PORT : 0);
	ports_add(&ports, defaults->http ? REDIRECT_HTTP_PORT : 0);
	return ports;
}

static struct ports
list_vip_ports(const struct cluster *cluster, const struct default_ports *defaults)
{
	struct ports ports = cluster_ports(cluster, PORT_LISTEN);

	ports_add(&ports, defaults->tls ? UI_TLS_PORT : 0);
	ports_add(&ports, defaults->http ? 80 : 0);
	ports_add(&ports, defaults->rpc);
	return ports;
}

static struct flow
flow_between(const struct cluster *cluster, enum flow_kind kind,
    const struct node *from, const struct node *to, const struct ports *of_proxies)
{
	unsigned kinds = to->roles & NODE_CONTROLLER
			     ? PORT_RPC | PORT_UI | PORT_SERVICE | PORT_UI_TLS
			     : 0;
	struct flow flow = {.kind = kind,
	    .source = from->address,
	    .destination = to->address,
	    .ports = cluster_ports(cluster, kinds | PORT_CHECK)};

	FOR_EACH_IN (port, of_proxies)
		ports_add(&flow.ports, to->roles & NODE_PROXY ? *port : 0);
	if (service_traits(cluster, from) & service_traits(cluster, to) &
	    NODE_RUNS_VRRP)
		ports_add(&flow.ports, FLOW_VRRP);
	return flow;
}

static void
add(struct flows *flows, const char *interface, struct flow flow)
{
	snprintf(flow.interface, sizeof(flow.interface), "%s", interface);
	flows->at[flows->count++] = flow;
}

struct flows *
flows_list(const struct cluster *cluster, const struct node *self,
    const char *interface, bool has_default_ports, bool with_page)
{
	AUTO_FREE struct local_addresses *addresses = allocate(sizeof(*addresses));
	struct default_ports defaults =
	    has_default_ports ? default_ports_find(cluster) : (struct default_ports){0};
	struct ports of_proxies = list_proxy_ports(cluster, &defaults);
	struct flows *flows = allocate(sizeof(*flows));
	const struct local_address *own;

	flows->cluster = cluster;
	flows->self = self;
	FOR_EACH_IN (vip, &cluster->vips)
		if (self->roles & NODE_PROXY)
			add(flows, interface,
			    (struct flow){.kind = FLOW_USERS,
				.destination = vip->address,
				.ports = of_proxies});
	FOR_EACH_IN (vip, &cluster->vips)
		if (cluster->node_count > 1 &&
		    vip->address.family == self->address.family)
			add(flows, interface,
			    (struct flow){.kind = FLOW_OUTGOING,
				.source = self->address,
				.destination = vip->address,
				.ports = list_vip_ports(cluster, &defaults)});
	/*
	 * The nodes may talk to each other on another interface than users come from.
	 */
	network_local_addresses(addresses);
	own = network_find(addresses, &self->address);
	interface = own ? own->interface : interface;
	if (cluster_balances(cluster, self))
		add(flows, interface,
		    (struct flow){.kind = FLOW_USERS,
			.destination = self->address,
			.ports = of_proxies});
	if (with_page && self->roles & NODE_PROXY &&
	    cluster->stats_bind != STATS_LOCALHOST)
		add(flows, interface,
		    (struct flow){.kind = FLOW_ADMINS,
			.destination = self->address,
			.ports = cluster_ports(cluster, PORT_STATS)});
	FOR_EACH_NODE (node, cluster) {
		/* The source of a connection to the other family is not in the file. */
		if (node == self || node->address.family != self->address.family)
			continue;
		add(flows, interface,
		    flow_between(cluster, FLOW_NODES, node, self, &of_proxies));
		add(flows, interface,
		    flow_between(cluster, FLOW_OUTGOING, self, node, &of_proxies));
	}
	return flows;
}

struct forward
flows_find_forward(const struct flows *flows, int port)
{
	const struct cluster *cluster = flows->cluster;
	const struct forward *web_ui = port == REDIRECT_TLS_PORT
					   ? default_ports_find(cluster).tls
					   : default_ports_first_web_ui(cluster);

	FOR_EACH_IN (forward, &cluster->forwards)
		if (forward->listen == port)
			return *forward;
	if (port == RPC_ADDRESS_PORT)
		return (struct forward){.port = cluster->rpc_port};
	return web_ui ? *web_ui : (struct forward){.port = UI_TLS_PORT};
}

bool
flow_list_has(const char *list, int port)
{
	for (const char *at = list; *(at += strcspn(at, "0123456789"));) {
		char *end;
		long first = strtol(at, &end, 10);
		long last =
		    *end == '-' || *end == ':' ? strtol(end + 1, &end, 10) : first;
		const char *protocol = end + strcspn(end, "/ ");

		if (first <= port && port <= last &&
		    (*protocol != '/' || starts_with(protocol, "/tcp")))
			return true;
		at = end;
	}
	return false;
}

void
flow_list_format(const char *before, const struct ports *ports, struct text *text)
{
	FOR_EACH_IN (port, ports)
		if (*port != FLOW_VRRP) {
			text_addf(text, "%s%d", before, *port);
			before = ",";
		}
}
