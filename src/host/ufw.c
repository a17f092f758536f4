#include "host/ufw.h"

#include <ctype.h>

#include "base/file.h"
#include "base/process.h"

#define COMMAND_MS     20000 /* ufw is written in Python */
#define RULE_PORTS_MAX 15    /* see ufw(8) */

struct ufw {
	const struct flows *flows;
	struct text status;
	struct text version; /* read on first use */
};

/* The column To or From of a rule. A string that the rule does not have is NULL. */
struct side {
	struct prefix network; /* AF_UNSPEC: anywhere */
	const char *ports, *protocol, *interface;
	bool is_ipv6;
};

static void
ufw_free(struct ufw *ufw)
{
	text_free(&ufw->status);
	text_free(&ufw->version);
}

/* Splits "[ADDRESS] [PORTS][/PROTOCOL] [(PROFILE)] [(v6)] [on INTERFACE]" in place. */
static struct side
parse_side(char *column)
{
	struct side side = {.is_ipv6 = strstr(column, "(v6)") != NULL};
	char *on = strstr(column, " on "), *rest;

	if (on) {
		*on = '\0';
		side.interface = strtok_r(on + strlen(" on "), " ", &rest);
	}
	column[strcspn(column, "(")] = '\0';
	for (char *word; (word = strsep(&column, " "));) {
		char *slash = strrchr(word, '/');
		struct prefix network;

		if (slash && isalpha((unsigned char)slash[1])) {
			*slash = '\0';
			side.protocol = slash + 1;
		}
		if (!prefix_parse(word, &network))
			side.network = network;
		else if (*word && !streq(word, "Anywhere"))
			side.ports = word;
	}
	side.is_ipv6 |= side.network.address.family == AF_INET6;
	return side;
}

/* ufw prints the protocol and the interface of a rule in either column. */
static bool
side_fits(const struct side *side, const struct flow *flow, int port)
{
	const char *name = side->interface;

	if (side->protocol &&
	    !streq(side->protocol, port == FLOW_VRRP ? "vrrp" : "tcp"))
		return false;
	return !name || streq(name, flow->interface) ||
	       (ends_with(name, "+") &&
		   strncmp(name, flow->interface, strlen(name) - 1) == 0);
}

static bool
rule_fits(
    const struct side *to, const struct side *from, const struct flow *flow, int port)
{
	return (to->is_ipv6 || from->is_ipv6) ==
		   (flow->destination.family == AF_INET6) &&
	       side_fits(to, flow, port) && side_fits(from, flow, port) &&
	       !from->ports && (!to->ports || flow_list_has(to->ports, port)) &&
	       (to->network.address.family == AF_UNSPEC ||
		   prefix_contains(&to->network, &flow->destination));
}

static enum flow_verdict
judge_rule(const struct ufw *ufw, char *line, const struct flow *flow, int port)
{
	char *direction, *action;
	struct side to, from;
	bool allows;

	line[strcspn(line, "#")] = '\0';
	direction = strstr(line, flow->kind == FLOW_OUTGOING ? " OUT " : " IN ");
	action = direction ? memrchr(line, ' ', (size_t)(direction - line)) : NULL;
	if (!action)
		return FLOW_UNMATCHED;
	*action++ = *direction++ = '\0';
	to = parse_side(line);
	from = parse_side(direction + strcspn(direction, " "));
	/* The health checks alone exceed the limit of six connections in 30 seconds. */
	allows = streq(action, "ALLOW") ||
		 (streq(action, "LIMIT") && flow->source.family == AF_UNSPEC);
	if (!rule_fits(&to, &from, flow, port) ||
	    (from.network.address.family != AF_UNSPEC &&
		!flow_comes_from(ufw->flows, flow, &from.network, allows)))
		return FLOW_UNMATCHED;
	return allows ? FLOW_ALLOWED : FLOW_DENIED;
}

/* Where ufw cannot name VRRP, people allow it in a file that the status leaves out. */
static bool
has_early_vrrp_rule(const struct flow *flow)
{
	AUTO(text) rules = {0};

	file_read(flow->destination.family == AF_INET6 ? "/etc/ufw/before6.rules"
						       : "/etc/ufw/before.rules",
	    FILE_LIMIT, &rules);
	FOR_EACH_LINE (line, text_string(&rules))
		if (*line == '-' && strstr(line, " -j ACCEPT") &&
		    strcasestr(
			line, flow->kind == FLOW_OUTGOING ? "output " : "input ") &&
		    (strstr(line, " -p 112 ") || strstr(line, " -p vrrp ")) &&
		    !strstr(line, " -d 224.") && !strstr(line, " -d ff02:"))
			return true;
	return false;
}

/* The first rule that matches decides, and otherwise the default policy does. */
static enum flow_verdict
judge(const struct ufw *ufw, const struct flow *flow, int port)
{
	const char *status = text_string(&ufw->status);
	const char *open =
	    flow->kind == FLOW_OUTGOING ? "allow (outgoing)" : "allow (incoming)";

	if (port == FLOW_VRRP && has_early_vrrp_rule(flow))
		return FLOW_ALLOWED;
	FOR_EACH_LINE (line, status) {
		enum flow_verdict verdict = judge_rule(ufw, line, flow, port);

		if (verdict != FLOW_UNMATCHED)
			return verdict;
	}
	return strstr(status, open) ? FLOW_ALLOWED : FLOW_UNMATCHED;
}

static bool
can_name_vrrp(struct ufw *ufw)
{
	const char *number;

	if (!ufw->version.length)
		process_append(ARGV("ufw", "version"), COMMAND_MS, &ufw->version);
	number = text_find_directive(&ufw->version, "ufw");
	return number && strverscmp(number, "0.36.2") >= 0;
}

/* Without `ports`, the rule is for VRRP. */
static void
add_command(struct ufw *ufw, const struct flow *flow, const char *ports,
    bool goes_first, struct flow_gap *gap)
{
	bool is_outgoing = flow->kind == FLOW_OUTGOING;
	AUTO(text) line = {0};

	if (ports && flow->source.family == AF_UNSPEC && !goes_first) {
		flow_gap_add_command(gap, PATH("ufw allow %s/tcp", ports));
		return;
	}
	/* ufw would not insert a rule that differs from another only in its action. */
	if (goes_first)
		text_addf(&line, "ufw prepend allow %s on %s",
		    is_outgoing ? "out" : "in", flow->interface);
	else
		text_addf(&line, "ufw allow%s", is_outgoing ? " out" : "");
	if (ports || can_name_vrrp(ufw))
		text_addf(&line, " proto %s", ports ? "tcp" : "vrrp");
	if (flow->kind == FLOW_NODES)
		text_addf(&line, " from %s", ADDRESS_TEXT(&flow->source));
	text_addf(
	    &line, " to %s", is_outgoing ? ADDRESS_TEXT(&flow->destination) : "any");
	if (ports)
		text_addf(&line, " port %s", ports);
	flow_gap_add_command(gap, line.data);
}

static void
find_gap(struct ufw *ufw, const struct flow *flow, struct flow_gaps *gaps)
{
	struct flow_gap *gap = &gaps->of[flow->kind];
	AUTO(text) lists = {0};
	bool is_denied = false;
	size_t count = 0;

	FOR_EACH_IN (port, &flow->ports) {
		enum flow_verdict verdict = judge(ufw, flow, *port);

		gaps->may_admit_users |=
		    flow->kind == FLOW_USERS && verdict == FLOW_ALLOWED;
		/* The command for users opens a port to the nodes as well. */
		if (verdict == FLOW_ALLOWED ||
		    (verdict == FLOW_UNMATCHED && flow->kind == FLOW_NODES &&
			ports_have(&gaps->of[FLOW_USERS].ports, *port)))
			continue;
		ports_add(&gap->ports, *port);
		is_denied |= verdict == FLOW_DENIED;
		if (*port == FLOW_VRRP)
			add_command(ufw, flow, NULL, verdict == FLOW_DENIED, gap);
		else
			text_addf(&lists, "%c%d", count++ % RULE_PORTS_MAX ? ',' : ' ',
			    *port);
	}
	FOR_EACH_WORD (list, text_string(&lists), " ")
		add_command(ufw, flow, list, is_denied, gap);
}

void
ufw_find_gaps(const struct flows *flows, struct flow_gaps *gaps)
{
	AUTO(ufw) ufw = {.flows = flows};

	if (!process_append(
		ARGV("ufw", "status", "verbose"), COMMAND_MS, &ufw.status) ||
	    !strstr(ufw.status.data, "Status: active"))
		return;
	FOR_EACH_IN (flow, flows)
		find_gap(&ufw, flow, gaps);
}
