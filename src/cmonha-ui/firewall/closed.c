#include "firewall/closed.h"

#include "cluster/finding.h"
#include "firewall/flows.h"
#include "firewall/own_address.h"
#include "firewall/site_rules.h"
#include "plan/default_ports.h"

struct search {
	const struct cluster *cluster;
	const struct node *self;
	const char *interface;
	struct ports entrances; /* also those that users need not use */
	int redirecting_port;   /* it only sends users to an entrance; 0: none does */
	bool refuses_all_ports, admits_users, admits_to_redirect;
};

/* Each has its chain only while it is active. firewalld may use iptables too. */
static const char *
find_firewall(const struct ruleset *ruleset)
{
	if (json_object_get(ruleset->chains, "ip filter ufw-user-input"))
		return "ufw";
	if (json_object_get(ruleset->chains, "inet firewalld filter_INPUT") ||
	    json_object_get(ruleset->chains, "ip filter INPUT_direct"))
		return "firewalld";
	return NULL;
}

/* Where ufw or firewalld admits by default, it has a rule for that too. */
static void
try_rule(const struct site_rule *rule, void *context)
{
	struct search *search = context;
	bool names_entrance = false;

	if (!site_rule_may_concern_users(rule, search->cluster, search->interface) ||
	    !site_rule_holds_for_users(rule, search->cluster, search->self))
		return;
	FOR_EACH_IN (port, &search->entrances)
		names_entrance |= site_rule_names_port(rule, *port);
	/* firewalld admits whatever NAT has changed. */
	if (rule->is_in_prerouting)
		search->admits_users |=
		    names_entrance && rule->action == RULE_CONTINUES;
	else if (rule->action == RULE_ACCEPTS)
		search->admits_users |= names_entrance || !rule->ports.text;
	else if (rule->action == RULE_REFUSES)
		search->refuses_all_ports |= !rule->ports.text;
	if (!rule->is_in_prerouting && rule->action == RULE_ACCEPTS &&
	    search->redirecting_port)
		search->admits_to_redirect |=
		    site_rule_names_port(rule, search->redirecting_port);
}

/*
 * Hand-written rules have so many forms that a missing rule for users proves nothing.
 * But a rule for port 81 alone shows that they were written for the manual setup.
 */
static void
report(const struct search *search, const char *firewall, const char *ports,
    json_t *findings)
{
	if (firewall)
		finding_add(findings, "closed",
		    "add the users' rule that \"cmonha-ui apply --cluster --dry-run\" prints, or see \"Firewall\" in cmonha-ui-network(7)",
		    "%s does not let users in on the ports %s", firewall, ports);
	else if (search->admits_to_redirect)
		finding_add(findings, "closed",
		    "add those ports to the users' rule, or see \"Port 81\" in cmonha-ui-network(7)",
		    "the firewall lets users in on port %d, which only redirects them, but not on the ports %s",
		    search->redirecting_port, ports);
}

void
closed_find(const struct cluster *cluster, const struct node *self,
    const struct host_facts *facts, json_t *findings)
{
	AUTO(flows) flows = flows_list(cluster, self, facts);
	struct search search = {
	    .cluster = cluster, .self = self, .interface = facts->interface};
	AUTO(ruleset) ruleset = {0};
	AUTO(text) ports = {0};

	if (!(self->roles & NODE_PROXY))
		return;
	ruleset = ruleset_read(cluster);
	if (ruleset.is_cut)
		finding_add(findings, "untried",
		    "try again when the host is less busy, or compare them with \"Firewall\" in cmonha-ui-network(7)",
		    "the rules of iptables or nftables are not checked, because they are too many or were not listed in time");
	FOR_EACH_IN (flow, &flows)
		if (flow->kind == FLOW_USERS)
			search.entrances = flow->ports;
	flow_list_format("", &search.entrances, &ports);
	/* A rule for port 81 alone admits nobody while that port only redirects. */
	FOR_EACH_IN (forward, &cluster->forwards)
		if (facts->redirects_81 &&
		    forward == default_ports_redirecting(cluster))
			search.redirecting_port = forward->listen;
		else
			ports_add(&search.entrances, forward->listen);
	if (site_rules_visit(&ruleset, try_rule, &search) && search.refuses_all_ports &&
	    !search.admits_users)
		report(&search, find_firewall(&ruleset), text_string(&ports), findings);
	own_address_find(&ruleset, cluster, self, &flows, findings);
}
