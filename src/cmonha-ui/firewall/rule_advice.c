#include "firewall/rule_advice.h"

#include <stdio.h>

#include "base/clock.h"

/*
 * A network that contains a node and has at most this many host bits is assumed to be
 * for the nodes only.
 */
#define NODES_HOST_BITS 4
#define RULE_PORTS_MAX  15 /* see ufw(8) */
/* Each rule that admits somebody is compared with all before it, in quadratic time. */
#define JUDGE_MS 10000

struct endpoint {
	sa_family_t family;
	const struct address *address;
	int port;
};

/* This is one port of one flow. For people, `model` is the port behind it. */
struct question {
	const struct flows *flows;
	const struct flow *flow;
	const struct ruleset *running, *saved;
	const struct chain *home; /* the chain of the flow's interface */
	struct endpoint ours, model;
	bool
	    may_be_http; /* the web UI is at port 80 if it is not at the model's port */
	struct rule_advice *advice;
	clock_ms_t deadline; /* after it the costly comparisons are skipped */
};

static bool
applies(const struct rule *rule, const struct endpoint *to)
{
	return rule_has_port(rule, to->family, to->port) &&
	       hosts_have(&rule->destination, to->address);
}

/* Returns the first rule that applies to all senders of `senders`, or NULL. */
static const struct rule *
find_decision(
    const struct chain *chain, const struct rule *senders, const struct endpoint *to)
{
	FOR_EACH_IN (rule, chain)
		if (rule_covers(rule, senders) && applies(rule, to))
			return rule;
	return NULL;
}

/* An incoming chain ends with its policy, so some rule always decides. */
static bool
admits(const struct chain *chain, const struct rule *senders, const struct endpoint *to)
{
	return find_decision(chain, senders, to)->allows;
}

/* Returns whether the rule allows the traffic, and no earlier one makes it idle. */
static bool
opens(const struct question *question, const struct chain *chain,
    const struct rule *rule, const struct endpoint *to)
{
	return rule->allows && applies(rule, to) &&
	       clock_left(question->deadline) > 0 &&
	       find_decision(chain, rule, to) == rule;
}

static bool
can_join(const struct advised_rule *a, const struct advised_rule *b)
{
	return a->kind == b->kind && a->chain == b->chain && a->place == b->place &&
	       a->family == b->family && streq(a->interface, b->interface) &&
	       streq(a->source, b->source) && streq(a->destination, b->destination) &&
	       streq(a->note, b->note);
}

/* Rules that differ only in their TCP port become one. */
static void
advise(const struct question *question, struct advised_rule *rule)
{
	struct rule_advice *advice = question->advice;
	int port = question->ours.port;

	rule->kind = question->flow->kind;
	rule->family = question->ours.family;
	FOR_EACH_IN (other, advice)
		if (can_join(other, rule) &&
		    ports_have(&other->ports, FLOW_VRRP) == (port == FLOW_VRRP) &&
		    other->ports.count < RULE_PORTS_MAX) {
			ports_add(&other->ports, port);
			return;
		}
	ports_add(&rule->ports, port);
	advice->at = grow_array(advice->at, advice->count, sizeof(*rule));
	advice->at[advice->count++] = *rule;
}

static bool
is_near_node(const struct cluster *cluster, const struct prefix *network, int host_bits)
{
	FOR_EACH_NODE (node, cluster)
		if (prefix_contains(network, &node->address))
			return network->length < 0 ||
			       address_bits(&network->address) - network->length <=
				   host_bits;
	return false;
}

static bool
are_nodes(const struct cluster *cluster, const struct hosts *hosts, int host_bits)
{
	FOR_EACH_IN (network, hosts)
		if (!is_near_node(cluster, network, host_bits))
			return false;
	return hosts->count && !hosts->is_negated;
}

/* That another interface is trusted, such as a container bridge, admits no users. */
static bool
is_for_people(
    const struct question *question, const struct chain *chain, const struct rule *rule)
{
	const struct cluster *cluster = question->flows->cluster;
	int bits = question->flow->kind == FLOW_USERS ? NODES_HOST_BITS : 0;

	if (are_nodes(cluster, &rule->source, bits))
		return false;
	if (chain == question->home)
		return rule->ports.length ||
		       rule_has_interface(rule, question->flow->interface);
	if (*chain->sources.name)
		return !are_nodes(cluster, &chain->sources, bits);
	return rule->ports.length;
}

/* With `by_number`, a rule that opens all ports does not count. */
static bool
chain_admits_people(const struct question *question, const struct chain *chain,
    const struct endpoint *to, bool by_number)
{
	FOR_EACH_IN (rule, chain)
		if ((!by_number || rule->ports.length) &&
		    is_for_people(question, chain, rule) &&
		    opens(question, chain, rule, to))
			return true;
	return false;
}

static bool
admits_people(
    const struct question *question, const struct endpoint *to, bool by_number)
{
	FOR_EACH_IN (chain, question->running)
		if (!chain->is_outgoing &&
		    chain_admits_people(question, chain, to, by_number))
			return true;
	return false;
}

/*
 * Returns whether a rule denies the model's port and not ours. HAProxy listens on all
 * addresses of the host, so a denial for any of them counts.
 */
static bool
denies_only_model(const struct question *question, const struct rule *rule)
{
	const struct endpoint *model = &question->model, *ours = &question->ours;

	if (rule->allows || !rule_has_port(rule, model->family, model->port))
		return false;
	return applies(rule, model) ? !applies(rule, ours)
				    : !rule_has_port(rule, ours->family, ours->port);
}

/* Returns whether some senders are denied the model's port by a rule that ours lacks.
 */
static bool
has_exception(const struct question *question, const struct chain *chain,
    const struct rule *senders)
{
	const struct rule *last = find_decision(chain, senders, &question->model);

	for (const struct rule *rule = chain->at; rule <= last; rule++)
		if (rules_may_overlap(rule, senders) &&
		    denies_only_model(question, rule) &&
		    clock_left(question->deadline) > 0) {
			const struct rule *twin =
			    find_decision(chain, rule, &question->ours);

			if (twin->allows || twin->rank > RANK_ADDED)
				return true;
		}
	return false;
}

/* A copy comes before denials of a late rank, which its original may not have passed.
 */
static bool
overtakes_denial(const struct question *question, const struct chain *chain,
    const struct rule *senders)
{
	const struct rule *original = find_decision(chain, senders, &question->model);

	FOR_EACH_IN (rule, chain)
		if (!rule->allows && rule->rank > RANK_ADDED &&
		    rules_may_overlap(rule, senders) &&
		    applies(rule, &question->ours) &&
		    (rule < original || !applies(rule, &question->model)))
			return true;
	return false;
}

static bool
is_denied(const struct question *question, const struct chain *chain,
    const struct rule *senders)
{
	const struct rule *rule = find_decision(chain, senders, &question->ours);

	return !rule->allows && rule->rank < RANK_ADDED;
}

static bool
is_unread(const struct ruleset *ruleset, const struct endpoint *to)
{
	return flow_list_has(text_string(&ruleset->unread_ports), to->port);
}

/* Port 80 may be the web UI's, if the site has given it a smaller audience of its own.
 */
static bool
is_kept_from_http(const struct question *question, const struct chain *chain,
    const struct rule *senders)
{
	struct endpoint http = {question->model.family, question->model.address, 80};

	if (!question->may_be_http || admits(chain, senders, &http))
		return false;
	FOR_EACH_IN (rule, chain)
		if (rules_may_overlap(rule, senders) &&
		    !applies(rule, &question->model) &&
		    is_for_people(question, chain, rule) &&
		    opens(question, chain, rule, &http))
			return true;
	return false;
}

/* Returns why the rule cannot simply be copied to our port in this chain, or NULL. */
static const char *
find_doubt(const struct question *question, const struct ruleset *ruleset,
    const struct chain *chain, const struct rule *rule)
{
	const struct rule *original = find_decision(chain, rule, &question->model);

	if (is_unread(ruleset, &question->model))
		return "it also has a policy, a redirection or a rule of another program";
	if (!original->allows || has_exception(question, chain, rule))
		return "some hosts are denied that port";
	if (original->is_limited || rule->is_conditional || rule->source.is_negated)
		return "its rule has a rate limit or another condition";
	if (is_denied(question, chain, rule) || overtakes_denial(question, chain, rule))
		return "a rule denies the new ports";
	if (is_kept_from_http(question, chain, rule))
		return "port 80, where the web UI may be instead, is open to fewer hosts";
	return NULL;
}

/* A rule that exists only at run time may have a time limit, which is not listed. */
static bool
is_saved(
    const struct question *question, const struct chain *chain, const struct rule *rule)
{
	FOR_EACH_IN (saved, question->saved)
		if (streq(saved->name, chain->name))
			return !find_doubt(question, question->saved, saved, rule);
	return false;
}

static void
ask_for_network(const struct question *question, const struct chain *chain,
    const struct rule *senders, const char *doubt)
{
	bool is_late = is_denied(question, chain, senders);
	struct advised_rule rule = {.chain = chain,
	    .place = is_late ? PLACE_CHOSEN : PLACE_USUAL,
	    .source = PLACEHOLDER_HOSTS};

	snprintf(rule.note, sizeof(rule.note),
	    "the audience of port %d cannot be copied, because %s, so replace " PLACEHOLDER_HOSTS
	    " with the hosts to admit%s",
	    question->model.port, doubt,
	    is_late ? " and " PLACEHOLDER_PLACE " with a place before the denial" : "");
	advise(question, &rule);
}

static bool
needs_copy(
    const struct question *question, const struct chain *chain, const struct rule *rule)
{
	return opens(question, chain, rule, &question->model) &&
	       !admits(chain, rule, &question->ours) &&
	       !are_nodes(question->flows->cluster, &rule->source, 0);
}

static void
copy_rule(
    const struct question *question, const struct chain *chain, const struct rule *rule)
{
	struct advised_rule copy = {.chain = chain};
	bool needs_address = *rule->destination.name;

	/* A denial for one address of this host could be bypassed at another. */
	FOR_EACH_IN (other, chain)
		needs_address |= !other->allows && *other->destination.name &&
				 applies(other, &question->ours);
	memcpy(copy.interface, rule->interface, sizeof(copy.interface));
	memcpy(copy.source, rule->source.name, sizeof(copy.source));
	if (needs_address)
		address_format(question->ours.address, copy.destination);
	advise(question, &copy);
	question->advice->has_copies = true;
}

/* The rules of a chain depend on each other, so all of them are copied or none. */
static void
copy_audience(const struct question *question, const struct chain *chain)
{
	FOR_EACH_IN (rule, chain) {
		const char *doubt;

		if (!needs_copy(question, chain, rule))
			continue;
		doubt = find_doubt(question, question->running, chain, rule);
		if (!doubt && question->saved && !is_saved(question, chain, rule))
			doubt = "its run-time and permanent rules differ";
		if (!doubt)
			continue;
		/* A rule for our port shows that the administrator has already chosen.
		 */
		if (!chain_admits_people(question, chain, &question->ours, true))
			ask_for_network(question, chain, rule, doubt);
		return;
	}
	FOR_EACH_IN (rule, chain)
		if (needs_copy(question, chain, rule))
			copy_rule(question, chain, rule);
}

/* A site that opens our ports instead of the web UI's has no audience to compare. */
static void
find_excess(const struct question *question, const struct chain *chain)
{
	bool has_audience = admits_people(question, &question->model, true);
	struct advised_rule denial = {.denies = true,
	    .chain = chain,
	    .place = PLACE_CHOSEN,
	    .source = PLACEHOLDER_HOSTS};

	snprintf(denial.note, sizeof(denial.note),
	    "unless that is intended, restrict them like port %d, or replace " PLACEHOLDER_HOSTS
	    " with the hosts to keep out, which must not include a node, and " PLACEHOLDER_PLACE
	    " with a place before the rule that admits them",
	    question->model.port);
	FOR_EACH_IN (rule, chain)
		if (is_for_people(question, chain, rule) &&
		    opens(question, chain, rule, &question->ours) &&
		    (has_exception(question, chain, rule) ||
			(has_audience && !admits(chain, rule, &question->model))))
			advise(question, &denial);
}

static void
advise_for_people(const struct question *question)
{
	bool has_model = question->flows->self->roles & NODE_CONTROLLER;
	bool is_open = admits_people(question, &question->ours, false);

	if (question->flow->kind == FLOW_USERS)
		question->advice->may_admit_users |=
		    is_open || is_unread(question->running, &question->ours);
	if (!is_open &&
	    !(has_model && admits_people(question, &question->model, false))) {
		ask_for_network(question, question->home, &(struct rule){0},
		    has_model ? "no rule plainly opens it to users"
			      : "this node is only a proxy");
		return;
	}
	FOR_EACH_IN (chain, question->running)
		if (has_model && !chain->is_outgoing) {
			copy_audience(question, chain);
			find_excess(question, chain);
		}
}

/* Returns the first outgoing chain that decides on the flow, or NULL. */
static const struct chain *
find_outgoing_chain(const struct question *question, const struct rule *sender)
{
	const struct chain *first = NULL;
	const struct chain *zone = ruleset_find_zone(
	    question->running, question->ours.address, sender->interface);

	FOR_EACH_IN (chain, question->running)
		if (chain->is_outgoing &&
		    (!first || chain->priority < first->priority) &&
		    (chain->is_default || chain_is_bound_to(chain, zone->name)) &&
		    find_decision(chain, sender, &question->ours))
			first = chain;
	return first;
}

/* The cluster file entitles a node to pass a general denial, but not one against it. */
static void
pass_denial(const struct hosts *denied, char *peer, struct advised_rule *rule)
{
	rule->place = PLACE_FIRST;
	if (*denied->name && !denied->is_negated) {
		snprintf(rule->note, sizeof(rule->note),
		    "a rule bars %.45s, so remove that rule, or replace " PLACEHOLDER_HOSTS
		    " with this address to override it",
		    peer);
		memcpy(peer, PLACEHOLDER_HOSTS, sizeof(PLACEHOLDER_HOSTS));
	} else {
		snprintf(rule->note, sizeof(rule->note),
		    "a rule denies or limits this traffic, and is overridden only for addresses of the cluster");
	}
}

static void
advise_for_node(const struct question *question)
{
	const struct flow *flow = question->flow;
	bool is_outgoing = flow->kind == FLOW_OUTGOING;
	struct advised_rule rule = {0};
	char *peer = is_outgoing ? rule.destination : rule.source;
	const struct rule *decision;
	AUTO(rule) sender = {0};

	hosts_set_name(&sender.source, ADDRESS_TEXT(&flow->source));
	ruleset_copy_name(sender.interface, sizeof(sender.interface), flow->interface);
	rule.chain = is_outgoing ? find_outgoing_chain(question, &sender)
				 : ruleset_find_zone(question->running, &flow->source,
				       flow->interface);
	decision =
	    rule.chain ? find_decision(rule.chain, &sender, &question->ours) : NULL;
	/* The health checks alone exceed ufw's limit of six connections in 30 seconds.
	 */
	if (!decision || (decision->allows && !decision->is_limited))
		return;
	address_format(is_outgoing ? &flow->destination : &flow->source, peer);
	if (decision->rank != RANK_POLICY) {
		const struct hosts *denied =
		    is_outgoing ? &decision->destination : &decision->source;

		pass_denial(
		    decision->allows ? &(struct hosts){0} : denied, peer, &rule);
		/* ufw would not insert a rule that differs from another only in its
		 * action. */
		memcpy(rule.interface, sender.interface, sizeof(rule.interface));
	}
	advise(question, &rule);
}

struct rule_advice
rule_advice_find(const struct flows *flows, const struct ruleset *running,
    const struct ruleset *saved)
{
	clock_ms_t deadline = clock_now() + JUDGE_MS;
	struct rule_advice advice = {0};

	FOR_EACH_IN (flow, flows)
		FOR_EACH_IN (port, &flow->ports) {
			struct forward behind = flows_find_forward(flows, *port);
			sa_family_t family = flow->destination.family;
			struct question question = {.flows = flows,
			    .flow = flow,
			    .running = running,
			    .saved = saved,
			    .home = ruleset_find_zone(running, NULL, flow->interface),
			    .ours = {family, &flow->destination, *port},
			    .model = {family, &flows->self->address,
				behind.found ? UI_TLS_PORT : behind.port},
			    .may_be_http = behind.found,
			    .advice = &advice,
			    .deadline = deadline};

			if (!question.home)
				continue;
			if (flow->source.family == AF_UNSPEC)
				advise_for_people(&question);
			else
				advise_for_node(&question);
		}
	if (clock_left(deadline) == 0)
		return (struct rule_advice){.at = advice.at, .is_late = true};
	return advice;
}

void
rule_advice_free(struct rule_advice *advice)
{
	free(advice->at);
}
