#include "plan/variables.h"

#include <sysexits.h>

#include "plan/natural_address.h"
#include "plan/vip.h"

/* Without memory jansson returns NULL from all its constructors. */
static json_t *
not_null(json_t *value)
{
	if (!value)
		log_fatal(EX_OSERR, "out of memory");
	return value;
}

static void
add_item(json_t *list, json_t *value)
{
	if (json_array_append_new(list, value) < 0)
		log_fatal(EX_OSERR, "out of memory");
}

/*
 * Nodes that have the role, in file order. `source` is the address that this node
 * connects from: the other nodes' checks expect the one in the cluster file, and the
 * kernel may choose another one of this host. Empty if the families differ.
 */
static json_t *
list_nodes(const struct cluster *cluster, enum node_role role, const struct node *self,
    const struct node *except)
{
	json_t *list = not_null(json_array());
	char plain[ADDRESS_TEXT_MAX], in_url[ADDRESS_TEXT_MAX];
	char source[ADDRESS_TEXT_MAX];
	int number = 0;

	address_format_url(&self->address, source);

	for (size_t i = 0; i < cluster->node_count; i++) {
		const struct node *node = &cluster->nodes[i];

		if (node->roles & role && node != except)
			add_item(list,
			    json_pack("{s:s, s:s, s:s, s:s, s:i}", "name", node->name,
				"address", address_format(&node->address, plain),
				"url_address",
				address_format_url(&node->address, in_url), "source",
				node->address.family == self->address.family ? source
									     : "",
				"number", ++number));
	}
	return list;
}

/*
 * VRRP advertises VIPs of one family, that of the nodes' addresses; keepalived moves
 * those of the other family with them (virtual_ipaddress_excluded).
 */
static json_t *
list_vips(
    const struct cluster *cluster, const struct host_facts *facts, bool of_own_family)
{
	json_t *list = not_null(json_array());
	char text[ADDRESS_TEXT_MAX];

	for (size_t i = 0; i < cluster->vips.count; i++) {
		struct prefix vip = vip_complete(&cluster->vips.at[i], facts);

		if ((vip.address.family == facts->self->address.family) ==
		    of_own_family)
			add_item(list,
			    json_pack("{s:s, s:b}", "vip", prefix_format(&vip, text),
				"vip_ipv6", vip.address.family == AF_INET6));
	}
	return list;
}

/* The ports of HAProxy that get what comes to the virtual IP without a port. */
static json_t *
list_natural_ports(const struct natural_address *natural, const struct forward *forward)
{
	json_t *list = not_null(json_array());

	if (natural->tls == forward)
		add_item(list, json_pack("{s:i, s:i}", "haproxy_port", NATURAL_TLS_PORT,
				   "port", UI_TLS_PORT));
	if (natural->http == forward)
		add_item(list, json_pack("{s:i, s:i}", "haproxy_port",
				   NATURAL_HTTP_PORT, "port", 80));
	return list;
}

static json_t *
list_natural_addresses(
    const struct cluster *cluster, const struct natural_address *natural)
{
	const struct {
		const struct forward *forward;
		int port, haproxy_port;
	} ports[] = {{natural->tls, UI_TLS_PORT, NATURAL_TLS_PORT},
	    {natural->http, 80, NATURAL_HTTP_PORT}};
	json_t *list = not_null(json_array());
	char text[ADDRESS_TEXT_MAX];

	for (size_t i = 0; i < cluster->vips.count; i++)
		for (size_t j = 0; j < sizeof(ports) / sizeof(ports[0]); j++) {
			const struct address *vip = &cluster->vips.at[i].address;

			if (ports[j].forward)
				add_item(
				    list, json_pack("{s:s, s:s, s:i, s:i}", "family",
					      vip->family == AF_INET6 ? "ip6" : "ip",
					      "vip", address_format(vip, text), "port",
					      ports[j].port, "haproxy_port",
					      ports[j].haproxy_port));
		}
	return list;
}

/*
 * The first forward checks the nodes; the others use its result. `splits`: TLS goes
 * its own way, and plain HTTP is served, or sent on to https://.
 */
static json_t *
make_forward(const struct cluster *cluster, const struct forward *forward,
    const struct natural_address *natural)
{
	const struct forward_list *forwards = &cluster->forwards;
	bool tls = !forward->http && !forward->bytes;
	bool ends_tls = *cluster->certificate && !forward->bytes;
	/* Where plain HTTP meets TLS for certain: port 8443 may speak either. */
	bool sends_on = ends_tls || (tls && forward->port != 8443);

	return json_pack(
	    "{s:i, s:i, s:i, s:b, s:b, s:b, s:b, s:b, s:b, s:b, s:b, s:b, s:b, s:i, "
	    "s:o}",
	    "listen", forward->listen, "port", forward->port, "tls_port", UI_TLS_PORT,
	    "http", forward->http, "tls", tls, "found", forward->found, "tls_hello",
	    tls || forward->found || ends_tls, "ends_tls", ends_tls, "http_servers",
	    forward->http || ends_tls, "splits", sends_on || forward->found, "sends_on",
	    sends_on, "sees_http", forward->http || sends_on, "checks",
	    forward == forwards->at, "checked_by", forwards->at[0].listen,
	    "natural_ports", list_natural_ports(natural, forward));
}

static json_t *
list_forwards(const struct cluster *cluster, const struct natural_address *natural)
{
	json_t *list = not_null(json_array());

	for (size_t i = 0; i < cluster->forwards.count; i++)
		add_item(
		    list, make_forward(cluster, &cluster->forwards.at[i], natural));
	return list;
}

/* Whoever speaks plain HTTP gets a page while there is no leader. */
static bool
has_http_forward(const struct cluster *cluster)
{
	for (size_t i = 0; i < cluster->forwards.count; i++)
		if (!cluster->forwards.at[i].bytes)
			return true;
	return false;
}

static bool
has_ipv6(const struct cluster *cluster)
{
	for (size_t i = 0; i < cluster->vips.count; i++)
		if (cluster->vips.at[i].address.family == AF_INET6)
			return true;
	for (size_t i = 0; i < cluster->node_count; i++)
		if (cluster->nodes[i].address.family == AF_INET6)
			return true;
	return false;
}

/*
 * HAProxy's interval after a failed check, in milliseconds: short, since cmonhachk
 * answers from its last verdict, so that a node that says no is soon marked down.
 */
static int
fast_interval(const struct cluster *cluster)
{
	const int least = 20, most = 40;
	int tenth = cluster->interval / 10;

	return tenth < least ? least : tenth > most ? most : tenth;
}

/*
 * How many failed checks in a row mark a node down. One that does not answer, for which
 * HAProxy waits for an interval each time, keeps its users for 2 s, as does the virtual
 * IP: a snapshot freezes a machine for so long.
 */
static int
failed_checks(const struct cluster *cluster)
{
	const int least = 4, freeze = 2150, fast = fast_interval(cluster);
	int both = cluster->interval + fast;
	int checks = (freeze + fast + both - 1) / both;

	return checks < least ? least : checks;
}

/* In seconds, as keepalived reads it. */
static json_t *
format_interval(int milliseconds)
{
	return not_null(
	    json_sprintf("%d.%02d", milliseconds / 1000, milliseconds % 1000 / 10));
}

void
variables_count_three_adverts(json_t *variables, const struct cluster *cluster)
{
	const int most = 40950; /* RFC 5798, 5.2.7: 12 bits of hundredths of seconds */
	/* Two may be lost; rounded up, for it is written in hundredths too. */
	int interval = cluster->advert_interval * cluster->lost_adverts / 2 + 5;

	json_object_set_new(variables, "advert_interval",
	    format_interval(interval < most ? interval : most));
}

/*
 * `other_vips_any` says whether `other_vips` has items, and `http_any` whether any
 * forward is HTTP: a section of a list is repeated for each of them, so a template
 * needs these to write one block for the whole list.
 */
json_t *
variables_make(const struct cluster *cluster, const struct host_facts *facts)
{
	const struct node *self = facts->self;
	char address[ADDRESS_TEXT_MAX], in_url[ADDRESS_TEXT_MAX];
	json_t *other_vips = list_vips(cluster, facts, false);
	struct natural_address natural = {NULL, NULL};
	char admin[PASSWORD_WORDS_MAX], stats[PASSWORD_WORDS_MAX];

	if (facts->natural_address)
		natural = natural_address_find(cluster);
	/* clang-format off */
	return not_null(json_pack(
	    "{s:s, s:s, s:s, s:s, s:s, s:s,"
	    " s:s, s:i, s:i, s:o, s:b, s:i, s:b, s:o, s:b, s:o, s:b, s:b, s:o,"
	    " s:o, s:o, s:o, s:b, s:i, s:s, s:s, s:s, s:s, s:s, s:b, s:b,"
	    " s:i, s:i, s:b, s:b, s:b, s:b,"
	    " s:i, s:i, s:i, s:i, s:i, s:i, s:b, s:b, s:i, s:i, s:b, s:b, s:b, s:s}",
	    "mark", PLAN_MARK,
	    "checksum", cluster->checksum,
	    "name", self->name,
	    "address", address_format(&self->address, address),
	    "url_address", address_format_url(&self->address, in_url),
	    "loopback", self->address.family == AF_INET ? "127.0.0.1" : "::1",
	    /* keepalived */
	    "interface", facts->interface,
	    "priority", self->priority,
	    "virtual_router_id", cluster->virtual_router_id,
	    "advert_interval", format_interval(cluster->advert_interval),
	    "counts_adverts", facts->counts_adverts,
	    "down_timer_adverts", cluster->lost_adverts + 1,
	    "preempt", cluster->preempt,
	    "vips", list_vips(cluster, facts, true),
	    "other_vips_any", json_array_size(other_vips) > 0,
	    "other_vips", other_vips,
	    "ipv6", has_ipv6(cluster),
	    "ipv4", self->address.family == AF_INET,
	    "peers", list_nodes(cluster, NODE_PROXY, self, self),
	    /* HAProxy */
	    "controllers", list_nodes(cluster, NODE_CONTROLLER, self, NULL),
	    "forwards", list_forwards(cluster, &natural),
	    "natural_addresses", list_natural_addresses(cluster, &natural),
	    "http_any", has_http_forward(cluster),
	    "stats", cluster->stats,
	    "admin_credentials", facts->admin_credentials,
	    "stats_credentials", facts->stats_credentials,
	    /* for templates of the administrator */
	    "admin_password", passwords_quote(facts->passwords.admin, admin),
	    "stats_password", passwords_quote(facts->passwords.stats, stats),
	    "no_leader_page", facts->no_leader_page,
	    "no_leader_own", facts->no_leader_own,
	    "cut_sessions", cluster->cut_sessions,
	    "client_connections", cluster->client_connections,
	    "request_timeout", cluster->request_timeout,
	    "stats_any", cluster->stats_bind == STATS_ANY,
	    "stats_node", cluster->stats_bind == STATS_NODE,
	    "stats_localhost", cluster->stats_bind == STATS_LOCALHOST,
	    "stats_admin", cluster->stats_admin,
	    /* the check; HAProxy waits 200 ms longer than cmonhachk may take */
	    "check_port", cluster->check_port,
	    "interval", cluster->interval,
	    "fast_interval", fast_interval(cluster),
	    "down_interval", cluster->interval,
	    "failed_checks", failed_checks(cluster),
	    "check_timeout", cluster->deadline + 200,
	    "show_any", cluster->show == SHOW_ANY,
	    "follow", cluster_follows(cluster),
	    "leader_port", cluster->leader_port,
	    "rpc_port", cluster->rpc_port,
	    "any_node", cluster->show == SHOW_ANY || cluster_follows(cluster),
	    "keeps_users", cluster_keeps_users(cluster),
	    "asks_leader", cluster->show == SHOW_LEADER && !cluster_follows(cluster),
	    "certificate", cluster->certificate));
	/* clang-format on */
}
