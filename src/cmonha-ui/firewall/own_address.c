#include "firewall/own_address.h"

#include "base/value.h"
#include "cluster/finding.h"
#include "firewall/site_rules.h"

/* Each comparison reads the whole ruleset again, which may have thousands of bans. */
#define COMPARISONS_MAX 32
/* A rule may list thousands of addresses. */
#define RULE_SHOWN 200
/* This stands for every port that no rule names. */
#define OTHER_PORT 1

/* The search at one port of one virtual IP. */
struct search {
	const struct ruleset *ruleset;
	const struct cluster *cluster;
	const struct address *node, *vip;
	const char *interface;            /* that of the users */
	const struct ports *web_ui_ports; /* only in the search at all ports */
	int port;
	bool is_first_port; /* a rule for all ports is examined only once */
	int comparisons;
	json_t *findings;
};

/* What the rules at the virtual IP do, compared with one that covers only the node. */
struct comparison {
	const struct search *search;
	const struct site_rule *rule;
	bool is_closed;          /* hosts that no rule accepts are blocked */
	bool closes_port;        /* the rule that does so names the port */
	bool accepts_by_default; /* a rule accepts all hosts on all ports */
	bool opens_to_all;       /* a rule accepts all hosts and names the port */
	bool opens_port;         /* a rule accepts users and names the port */
	bool accepts_anybody;    /* a rule accepts users, perhaps on all ports */
	bool accepts_hosts;      /* a rule accepts the hosts of `rule` */
	bool may_accept_hosts;   /* that is unknown, because of a named set */
	bool has_counterpart;    /* the site has a rule for these hosts there */
};

/* In a chain that ends with a drop, a return for certain hosts lets them in. */
static bool
accepts(const struct site_rule *rule)
{
	return !rule->is_in_prerouting &&
	       (rule->action == RULE_ACCEPTS ||
		   (rule->action == RULE_RETURNS && rule->ports.text &&
		       (rule->sources.text || rule->destinations.text)));
}

/* A rate limit or a check of TCP flags drops packets, but keeps no host out. */
static bool
blocks(const struct site_rule *rule)
{
	return rule->action == RULE_REFUSES && !rule->has_other_condition;
}

/* Returns false for a rule for all hosts, or for all but some. */
static bool
selects_hosts(const struct site_rule *rule)
{
	return rule->sources.text && !rule->sources.is_negated;
}

static bool
selects_by_set(const struct site_rule *rule, const struct cluster *cluster)
{
	return selects_hosts(rule) && site_rule_sources(rule, cluster) == HOSTS_UNNAMED;
}

/* Hosts arrive at the users' interface, unless `narrow` names another one. */
static bool
includes_interface(const struct search *search, const struct site_rule *wide,
    const struct site_rule *narrow)
{
	const struct operand *all = &wide->interfaces, *some = &narrow->interfaces;

	return !all->text || all->is_negated || streq(all->text, search->interface) ||
	       (some->text && streq(all->text, some->text));
}

/* Returns whether `wide` applies to every host to which `narrow` applies. */
static bool
includes(const struct search *search, const struct site_rule *wide,
    const struct site_rule *narrow)
{
	return includes_interface(search, wide, narrow) &&
	       site_rule_includes_sources(wide, narrow);
}

static bool
has_same_hosts(
    const struct search *search, const struct site_rule *a, const struct site_rule *b)
{
	return includes(search, a, b) && includes(search, b, a);
}

static void
compare_blocking(struct comparison *comparison, const struct site_rule *other)
{
	const struct site_rule *rule = comparison->rule;
	bool is_default =
	    !other->sources.text && !other->ports.text && !other->destinations.text;
	bool blocks_all_users =
	    !other->sources.text ||
	    (other->sources.is_negated &&
		site_rule_sources(other, comparison->search->cluster) == HOSTS_NODES);

	comparison->is_closed |= blocks_all_users;
	comparison->closes_port |= blocks_all_users && other->ports.text;
	/* The last rule of an allow-list is no counterpart of a ban. */
	if (selects_hosts(rule))
		comparison->has_counterpart |=
		    selects_hosts(other) && includes(comparison->search, other, rule);
	else
		comparison->has_counterpart |= !selects_hosts(other) && !is_default;
}

static void
compare_accepting(struct comparison *comparison, const struct site_rule *other)
{
	const struct search *search = comparison->search;
	const struct site_rule *rule = comparison->rule;

	/* Such a rule is for broadcasts or the like. */
	if (other->has_other_condition && !other->ports.text && !other->sources.text)
		return;
	comparison->accepts_anybody = true;
	comparison->opens_port |= other->ports.text != NULL;
	comparison->opens_to_all |= other->ports.text && !other->sources.text &&
				    includes_interface(search, other, rule);
	if (other->ports.text || other->sources.text)
		comparison->accepts_hosts |= includes(search, other, rule);
	else
		comparison->accepts_by_default |= includes(search, other, rule);
	comparison->may_accept_hosts |=
	    selects_hosts(rule) &&
	    (other->sources.is_negated || selects_by_set(rule, search->cluster) ||
		selects_by_set(other, search->cluster));
	/* The site makes these hosts use the virtual IP. */
	comparison->has_counterpart |=
	    !site_rule_holds_at(other, search->node) &&
	    (selects_hosts(rule) ? has_same_hosts(search, rule, other)
				 : !selects_hosts(other));
}

static void
compare(const struct site_rule *other, void *context)
{
	struct comparison *comparison = context;
	const struct search *search = comparison->search;

	if (!site_rule_holds_at(other, search->vip) ||
	    (other->ports.text && !site_rule_names_port(other, search->port)) ||
	    !site_rule_may_concern_users(other, search->cluster, search->interface))
		return;
	if (blocks(other) && includes_interface(search, other, comparison->rule))
		compare_blocking(comparison, other);
	else if (accepts(other))
		compare_accepting(comparison, other);
}

/* ufw and firewalld write an accepting default as a rule, which comes after all others.
 */
static bool
keeps_hosts_out(const struct comparison *found)
{
	return !found->accepts_hosts &&
	       (found->closes_port || (found->is_closed && !found->accepts_by_default));
}

/* A rule for all ports may be for ssh or a backup, so any other user outweighs it. */
static bool
locks_out(const struct comparison *found)
{
	return keeps_hosts_out(found) &&
	       !(found->rule->ports.text ? found->opens_port : found->accepts_anybody);
}

static bool
lets_in(const struct comparison *found)
{
	const struct site_rule *rule = found->rule;

	/* A rule without ports and sources ends a chain, whose earlier rules come
	 * first. */
	if (found->opens_to_all && !rule->ports.text && !rule->sources.text)
		return false;
	return !found->has_counterpart &&
	       (!keeps_hosts_out(found) || found->may_accept_hosts);
}

/* A named set of ports may lack the web UI's. */
static bool
certainly_covers_port(const struct site_rule *rule, const struct search *search)
{
	if (!rule->ports.text)
		return search->is_first_port;
	return *rule->ports.text != '@' &&
	       flow_list_has(rule->ports.text, search->port) != rule->ports.is_negated;
}

static bool
covers_only_node(const struct site_rule *rule, const struct search *search)
{
	return site_rule_holds_at(rule, search->node) &&
	       !site_rule_holds_at(rule, search->vip) &&
	       site_rule_may_concern_users(rule, search->cluster, search->interface);
}

/* Returns false if the result is unknown. */
static bool
compare_at_port(struct search *search, struct comparison *comparison)
{
	return certainly_covers_port(comparison->rule, search) &&
	       ++search->comparisons <= COMPARISONS_MAX &&
	       site_rules_visit(search->ruleset, compare, comparison);
}

static void
quote_rule(struct text *text, const char *line)
{
	line += strspn(line, " \t");
	text_addf(text, "\"%.*s%s\"", RULE_SHOWN, line,
	    strlen(line) > RULE_SHOWN ? " ..." : "");
}

/* A second rule for the virtual IP would block nobody if it followed an accepting one.
 */
static void
report_exposure(const struct site_rule *rule, const struct search *search)
{
	const char *vip = ADDRESS_TEXT(search->vip);
	bool has_jump = rule->destinations_line != rule->line;
	AUTO(text) rules = {0};

	quote_rule(&rules, rule->destinations_line);
	if (has_jump) {
		text_addf(&rules, ", which leads to ");
		quote_rule(&rules, rule->line);
	}
	finding_add(search->findings, "exposed",
	    FORMAT(
		"if these hosts must stay out, delete the destination from that rule; "
		"if they are meant to use the virtual IP, add a rule that accepts them at %s",
		vip),
	    "the firewall blocks hosts from %s of %s, but not from the virtual IP %s, by the rule %s",
	    search->port == OTHER_PORT ? "ports" : FORMAT("port %d", search->port),
	    ADDRESS_TEXT(search->node), vip, rules.data);
}

static void
examine(const struct site_rule *rule, void *context)
{
	struct search *search = context;
	struct comparison comparison = {.search = search, .rule = rule};
	const char *vip = ADDRESS_TEXT(search->vip);

	if (!(accepts(rule) || blocks(rule)) || !covers_only_node(rule, search) ||
	    findings_count(search->findings, blocks(rule) ? "exposed" : "closed") ||
	    !compare_at_port(search, &comparison))
		return;
	if (blocks(rule) && lets_in(&comparison))
		report_exposure(rule, search);
	else if (accepts(rule) && locks_out(&comparison))
		finding_add(search->findings, "closed",
		    FORMAT(
			"repeat the users' rule with the destination %s, or see \"Firewall\" in cmonha-ui-network(7)",
			vip),
		    "the firewall lets users in on port %d of %s, but not on that of the virtual IP %s",
		    search->port, ADDRESS_TEXT(search->node), vip);
}

void
own_address_find(const struct ruleset *ruleset, const struct cluster *cluster,
    const struct node *self, const struct flows *flows, json_t *findings)
{
	FOR_EACH_IN (vip, &cluster->vips) {
		/* The node's address of the other family is not in the cluster file. */
		if (vip->address.family != self->address.family)
			continue;
		FOR_EACH_IN (port, &flows->web_ui_ports)
			site_rules_visit(ruleset, examine,
			    &(struct search){.ruleset = ruleset,
				.cluster = cluster,
				.node = &self->address,
				.vip = &vip->address,
				.interface = flows->interface,
				.port = *port,
				.is_first_port = port == flows->web_ui_ports.at,
				.findings = findings});
	}
}

/* Returns whether it has reported the rule. */
static bool
examine_at(const struct site_rule *rule, struct search *search, int port)
{
	struct comparison comparison = {.search = search, .rule = rule};

	search->port = port;
	if (!compare_at_port(search, &comparison) || !lets_in(&comparison))
		return false;
	report_exposure(rule, search);
	return true;
}

/*
 * Tries the ports that the rule names, and of a range both ends. A rule for all ports,
 * or for all but some, is tried at those of the web UI and at one that stands for the
 * rest.
 */
static void
examine_all_ports(const struct site_rule *rule, void *context)
{
	struct search *search = context;

	if (!blocks(rule) || !covers_only_node(rule, search))
		return;
	if (rule->ports.text && !rule->ports.is_negated) {
		FOR_EACH_WORD (word, rule->ports.text, "{,:- ") {
			int64_t port;

			if (!value_number(word, 1, UINT16_MAX, &port) &&
			    examine_at(rule, search, (int)port))
				return;
		}
		return;
	}
	FOR_EACH_IN (port, search->web_ui_ports)
		if (examine_at(rule, search, *port))
			return;
	examine_at(rule, search, OTHER_PORT);
}

void
own_address_find_exposed(const struct ruleset *ruleset, const struct cluster *cluster,
    const struct node *self, const struct address *vip, const struct flows *flows,
    json_t *findings)
{
	if (vip->family == self->address.family)
		site_rules_visit(ruleset, examine_all_ports,
		    &(struct search){.ruleset = ruleset,
			.cluster = cluster,
			.node = &self->address,
			.vip = vip,
			.interface = flows->interface,
			.web_ui_ports = &flows->web_ui_ports,
			.is_first_port = true,
			.findings = findings});
}
