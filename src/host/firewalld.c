#include "host/firewalld.h"

#include <ctype.h>

#include "base/file.h"
#include "base/member.h"
#include "base/process.h"
#include "base/value.h"

#define COMMAND_MS   20000 /* firewall-cmd is written in Python */
#define INCLUDES_MAX 4     /* levels of services that include others */

/*
 * firewall-cmd prints zones, policies, services and IP sets alike: a name, and indented
 * lines "KEY: VALUE". Such a block is kept as {name, KEY: VALUE, …, rules: [RULE, …]}.
 */
struct firewalld {
	const struct flows *flows;
	json_t *answers; /* lists of blocks, by the option that has printed them */
	const struct flow *flow; /* the flow that is being evaluated, at `port` */
	int port;
};

static json_t *
parse_blocks(const char *output)
{
	json_t *blocks = json_array(), *block = NULL;

	FOR_EACH_WORD (line, output, "\n") {
		bool is_name = !isspace((unsigned char)*line);
		char *rest = value_trim(line), *colon = strchr(rest, ':');

		if (is_name) {
			bool is_active = strstr(rest, "active)") != NULL;

			block = json_pack("{s:s, s:b, s:[]}", "name",
			    strsep(&rest, " "), "active", is_active, "rules");
			json_array_append_new(blocks, block);
		} else if (starts_with(rest, "rule ")) {
			json_array_append_new(
			    member(block, "rules"), json_string(rest));
		} else if (colon) {
			*colon = '\0';
			member_set_string(block, rest, value_trim(colon + 1));
		}
	}
	return blocks;
}

/* Each question is asked only once, because it takes a noticeable time. */
static const json_t *
ask(const struct firewalld *firewalld, const char *option)
{
	AUTO(text) output = {0};

	if (!json_object_get(firewalld->answers, option)) {
		if (!process_append(ARGV("firewall-cmd", option), COMMAND_MS, &output))
			text_clear(&output);
		json_object_set_new(
		    firewalld->answers, option, parse_blocks(text_string(&output)));
	}
	return json_object_get(firewalld->answers, option);
}

static const json_t *
look_up(const struct firewalld *firewalld, const char *type, const char *name)
{
	return json_array_get(ask(firewalld, PATH("--info-%s=%s", type, name)), 0);
}

static const char *
words_of(const json_t *block, const char *key)
{
	const char *words = member_text(block, key);

	return words ? words : "";
}

static bool
has_word(const char *words, const char *wanted)
{
	FOR_EACH_WORD (word, words, " ")
		if (streq(word, wanted))
			return true;
	return false;
}

static bool
has_protocol(const char *words, int port)
{
	return port == FLOW_VRRP ? has_word(words, "vrrp") || has_word(words, "112")
				 : has_word(words, "tcp");
}

/* A zone or a policy is at depth 0, and its services are below it. */
static bool
block_opens(const struct firewalld *firewalld, const json_t *block, int depth)
{
	if (flow_list_has(words_of(block, "ports"), firewalld->port) ||
	    has_protocol(words_of(block, "protocols"), firewalld->port))
		return true;
	FOR_EACH_WORD (name, words_of(block, depth ? "includes" : "services"), " ")
		if (depth < INCLUDES_MAX &&
		    block_opens(
			firewalld, look_up(firewalld, "service", name), depth + 1))
			return true;
	return false;
}

/*
 * Returns whether one of the networks, or of the sets given as "ipset:NAME", contains
 * the flow's source (with `is_source`) or else its destination.
 */
static bool
covers(const struct firewalld *firewalld, const char *networks, bool is_source,
    bool allows)
{
	AUTO(text) all = {0};
	struct prefix network;

	FOR_EACH_WORD (word, networks, " ")
		text_addf(&all, " %s",
		    starts_with(word, "ipset:")
			? words_of(look_up(firewalld, "ipset", word + strlen("ipset:")),
			      "entries")
			: word);
	FOR_EACH_WORD (word, text_string(&all), " ")
		if (!prefix_parse(word, &network) &&
		    (is_source
			    ? flow_comes_from(
				  firewalld->flows, firewalld->flow, &network, allows)
			    : prefix_contains(&network, &firewalld->flow->destination)))
			return true;
	return false;
}

/* Returns whether one KEY="VALUE" of a rich rule's element holds for the flow. */
static bool
attribute_fits(const struct firewalld *firewalld, const char *element, const char *key,
    const char *value, bool allows)
{
	if (streq(key, "family"))
		return streq(value, "ipv6") ==
		       (firewalld->flow->destination.family == AF_INET6);
	if (has_word("source destination", element))
		return covers(firewalld,
		    streq(key, "ipset") ? PATH("ipset:%s", value) : value,
		    streq(element, "source"), allows);
	if (streq(element, "service"))
		return block_opens(firewalld, look_up(firewalld, "service", value), 1);
	if (streq(element, "port") && streq(key, "port"))
		return flow_list_has(value, firewalld->port);
	if (has_word("port protocol", element))
		return has_protocol(value, firewalld->port);
	return has_word("rule log nflog limit reject", element);
}

/* firewalld.richlanguage(5) has the grammar. */
static enum flow_verdict
judge_rich_rule(const struct firewalld *firewalld, const char *rule, long *priority)
{
	AUTO_FREE char *copy = copy_string(rule);
	bool allows = has_word(rule, "accept"), is_negated = false;
	const char *element = "";

	for (char *rest = copy; rest;) {
		bool has_value = starts_with(rest + strcspn(rest, " ="), "=\"");
		const char *word = strsep(&rest, " ="), *value;

		if (streq(word, "NOT")) {
			is_negated = true;
		} else if (!has_value && *word) {
			element = word;
			is_negated = false;
		} else if (has_value && rest) {
			rest++;
			value = strsep(&rest, "\"");
			if (streq(word, "priority"))
				*priority = strtol(value, NULL, 10);
			/*
			 * A rule that denies all but one network may still admit that
			 * network.
			 */
			if (attribute_fits(firewalld, element, word, value,
				allows != is_negated) == is_negated)
				return FLOW_UNMATCHED;
		}
	}
	if (allows)
		return FLOW_ALLOWED;
	return has_word(rule, "drop") || has_word(rule, "reject") ? FLOW_DENIED
								  : FLOW_UNMATCHED;
}

/* The lowest priority decides. Ports and services have 0, and a denial wins a tie. */
static enum flow_verdict
judge_block(const struct firewalld *firewalld, const json_t *block)
{
	enum flow_verdict verdict =
	    block_opens(firewalld, block, 0) ? FLOW_ALLOWED : FLOW_UNMATCHED;
	long lowest = verdict == FLOW_ALLOWED ? 0 : LONG_MAX;

	FOR_EACH_ITEM (rule, member(block, "rules")) {
		long priority = 0;
		enum flow_verdict own =
		    judge_rich_rule(firewalld, json_string_value(rule), &priority);

		if (own != FLOW_UNMATCHED &&
		    (priority < lowest || (priority == lowest && own == FLOW_DENIED))) {
			verdict = own;
			lowest = priority;
		}
	}
	return verdict == FLOW_UNMATCHED && member_is(block, "target", "ACCEPT")
		   ? FLOW_ALLOWED
		   : verdict;
}

/* People count as admitted if a zone for some of their networks admits them. */
static const json_t *
find_source_zone(const struct firewalld *firewalld)
{
	const struct flow *flow = firewalld->flow;

	FOR_EACH_ITEM (zone, ask(firewalld, "--list-all-zones"))
		if (covers(firewalld, words_of(zone, "sources"),
			flow->kind != FLOW_OUTGOING, true) &&
		    (flow->source.family != AF_UNSPEC ||
			judge_block(firewalld, zone) == FLOW_ALLOWED))
			return zone;
	return NULL;
}

/* A packet is in one zone: that of its peer, of its interface, or the default one. */
static const json_t *
find_zone(const struct firewalld *firewalld)
{
	const json_t *of_source = find_source_zone(firewalld), *fallback;

	if (of_source)
		return of_source;
	FOR_EACH_ITEM (zone, ask(firewalld, "--list-all-zones"))
		if (has_word(words_of(zone, "interfaces"), firewalld->flow->interface))
			return zone;
	fallback = json_array_get(ask(firewalld, "--get-default-zone"), 0);
	FOR_EACH_ITEM (zone, ask(firewalld, "--list-all-zones"))
		if (member_is(zone, "name", words_of(fallback, "name")))
			return zone;
	return NULL;
}

/* Returns the first policy that decides on an outgoing flow, or NULL. */
static const json_t *
find_policy(const struct firewalld *firewalld)
{
	const json_t *first = NULL;
	long lowest = LONG_MAX;

	FOR_EACH_ITEM (policy, ask(firewalld, "--list-all-policies")) {
		const char *egress = words_of(policy, "egress-zones");
		long priority = strtol(words_of(policy, "priority"), NULL, 10);

		if (priority >= lowest || !member_is_true(policy, "active") ||
		    !member_is(policy, "ingress-zones", "HOST") ||
		    !(streq(egress, "ANY") ||
			has_word(egress, words_of(find_zone(firewalld), "name"))))
			continue;
		if (!member_is(policy, "target", "CONTINUE") ||
		    judge_block(firewalld, policy) != FLOW_UNMATCHED) {
			first = policy;
			lowest = priority;
		}
	}
	return first;
}

/* A node's port is opened by a rich rule, so that it stays closed to other hosts. */
static void
add_command(const struct flow *flow, int port, const char *name, bool goes_first,
    struct flow_gap *gap)
{
	bool is_outgoing = flow->kind == FLOW_OUTGOING;
	AUTO(text) line = {0};

	text_addf(&line, "firewall-cmd --permanent --%s=%s",
	    is_outgoing ? "policy" : "zone", name);
	if (flow->source.family == AF_UNSPEC && !goes_first) {
		flow_gap_add_command(
		    gap, PATH("%s --add-port=%d/tcp", line.data, port));
		return;
	}
	text_addf(
	    &line, " --add-rich-rule='rule%s", goes_first ? " priority=-32768" : "");
	if (flow->source.family != AF_UNSPEC)
		text_addf(&line, " family=%s %s address=%s",
		    flow->source.family == AF_INET6 ? "ipv6" : "ipv4",
		    is_outgoing ? "destination" : "source",
		    ADDRESS_TEXT(is_outgoing ? &flow->destination : &flow->source));
	if (port == FLOW_VRRP)
		text_addf(&line, " protocol value=vrrp accept'");
	else
		text_addf(&line, " port port=%d protocol=tcp accept'", port);
	flow_gap_add_command(gap, line.data);
}

static void
find_gap(const struct firewalld *firewalld, struct flow_gaps *gaps)
{
	const struct flow *flow = firewalld->flow;
	const json_t *block =
	    flow->kind == FLOW_OUTGOING ? find_policy(firewalld) : find_zone(firewalld);
	enum flow_verdict verdict =
	    block ? judge_block(firewalld, block) : FLOW_ALLOWED;
	const char *name = words_of(block, "name");

	gaps->may_admit_users |= flow->kind == FLOW_USERS && verdict == FLOW_ALLOWED;
	if (verdict == FLOW_ALLOWED)
		return;
	/* The command for users opens a port to the nodes in their zone as well. */
	if (verdict == FLOW_UNMATCHED && flow->kind == FLOW_NODES &&
	    strstr(text_string(&gaps->of[FLOW_USERS].commands),
		PATH("=%s --add-port=%d/", name, firewalld->port)))
		return;
	ports_add(&gaps->of[flow->kind].ports, firewalld->port);
	add_command(
	    flow, firewalld->port, name, verdict == FLOW_DENIED, &gaps->of[flow->kind]);
}

void
firewalld_find_gaps(const struct flows *flows, struct flow_gaps *gaps)
{
	json_auto_t *answers = json_object();
	struct firewalld firewalld = {.flows = flows, .answers = answers};
	const json_t *zones = ask(&firewalld, "--list-all-zones");

	if (!json_array_size(zones))
		return;
	FOR_EACH_ITEM (zone, zones)
		gaps->may_admit_users |= member_is_true(zone, "active") &&
					 (*words_of(zone, "sources") ||
					     json_array_size(member(zone, "rules")));
	FOR_EACH_IN (flow, flows) {
		firewalld.flow = flow;
		FOR_EACH_IN (port, &flow->ports) {
			firewalld.port = *port;
			find_gap(&firewalld, gaps);
		}
	}
}
