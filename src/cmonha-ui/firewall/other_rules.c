#include "firewall/other_rules.h"

#include <jansson.h>
#include <stdio.h>

#include "base/process.h"
#include "firewall/ruleset.h"

#define COMMAND_MS 5000
/* This line precedes the listing of ip6tables, which does not name its family. */
#define IPV6_MARK "# ip6"
/* Our own table, and the tables and chains that ufw and firewalld list themselves. */
#define JUDGED_ELSEWHERE                                                               \
	" cmonha_ui | firewalld |_ZONES|_POLICIES| ufw-user-| ufw6-user-"

/* ufw and firewalld list their own chains, and outgoing traffic has no audience. */
static bool
is_ignored_chain(const char *name)
{
	return starts_with(name, "ufw-user-") || starts_with(name, "ufw6-user-") ||
	       starts_with(name, "IN_") || strcasestr(name, "output");
}

void
other_rules_parse_iptables(const char *lines, struct text *ports)
{
	FOR_EACH_LINE (line, lines) {
		const char *option = "";

		line[strcspn(line, "#")] = '\0';
		if (strstr(line, " -p udp "))
			continue;
		FOR_EACH_WORD (word, line, " \t") {
			if (streq(option, "-A") && is_ignored_chain(word))
				break;
			if (starts_with(option, "--dport") ||
			    starts_with(option, "--destination-port"))
				text_addf(ports, " %s%s", word,
				    strstr(word, "http") ? " 80 443" : "");
			option = word;
		}
	}
}

/* Returns the number, range, list or "@SET" with which a rule compares the TCP port. */
static const char *
find_operand(const char *line)
{
	const char *at = strstr(line, " dport ");

	if (!at || strstr(line, "udp dport"))
		return strchr(line, '\0');
	return at + strcspn(at, starts_with(at, " dport . ") ? "{@" : "{@0123456789");
}

void
other_rules_parse_nftables(const char *lines, struct text *ports)
{
	bool skips_table = false, skips_chain = false;

	FOR_EACH_LINE (line, lines) {
		const char *list = find_operand(line);

		if (starts_with(line, "table ")) {
			skips_table = strstr(line, " firewalld {") ||
				      strstr(line, " cmonha_ui {");
		} else if (starts_with(line, "\tchain ")) {
			skips_chain = is_ignored_chain(line + strlen("\tchain "));
		} else if (!skips_table && !skips_chain) {
			line[list - line + strcspn(list, *list == '{' ? "}" : " ")] =
			    '\0';
			/* A list may also have addresses and verdicts. */
			FOR_EACH_WORD (word, list, " \t{,")
				if (!word[strspn(word, "0123456789-")])
					text_addf(ports, " %s", word);
		}
	}
}

/*
 * Writes the elements in place of the named sets of ports and of verdicts. The others
 * are not listed, because they may have millions of banned addresses.
 */
static void
expand_sets(const char *lines, struct text *expanded, bool *is_cut)
{
	const char *table = "table ";

	FOR_EACH_LINE (line, lines) {
		const char *map = strstr(line, " vmap @");
		const char *set = map ? map + strlen(" vmap ") : find_operand(line);
		AUTO(text) listing = {0};
		const char *at;

		if (starts_with(line, "table "))
			table = line;
		if (*set == '@')
			ruleset_list(
			    ARGV("nft", "--stateless",
				FORMAT("list %s %.*s %.*s", map ? "map" : "set",
				    (int)strcspn(table + strlen("table "), "{"),
				    table + strlen("table "),
				    (int)strcspn(set + 1, " "), set + 1)),
			    COMMAND_MS, &listing, is_cut);
		at = strstr(text_string(&listing), "elements = ");
		if (at) {
			text_addf(expanded, "%.*s", (int)(set - line), line);
			FOR_EACH_LINE (part, at + strlen("elements = "))
				text_addf(expanded, "%s", part);
			line = strchrnul(set, ' ');
		}
		text_addf(expanded, "%s\n", line);
	}
}

/* Returns false if a listing is cut short. */
static bool
list_rules(struct text *iptables, struct text *nftables)
{
	AUTO(text) terse = {0};
	bool is_cut = false;

	ruleset_list(ARGV("iptables-save"), COMMAND_MS, iptables, &is_cut);
	text_addf(iptables, "\n" IPV6_MARK);
	ruleset_list(ARGV("ip6tables-save"), COMMAND_MS, iptables, &is_cut);
	ruleset_list(
	    ARGV("nft", "--terse", "list", "ruleset"), COMMAND_MS, &terse, &is_cut);
	expand_sets(text_string(&terse), nftables, &is_cut);
	return !is_cut;
}

bool
other_rules_read(struct text *ports)
{
	AUTO(text) iptables = {0}, nftables = {0};
	bool is_whole = list_rules(&iptables, &nftables);

	other_rules_parse_iptables(text_string(&iptables), ports);
	other_rules_parse_nftables(text_string(&nftables), ports);
	if (!is_whole)
		text_addf(ports, " " ALL_PORTS);
	return is_whole;
}

static bool
has_any(const char *text, const char *parts)
{
	FOR_EACH_WORD (part, parts, "|")
		if (strstr(text, part))
			return true;
	return false;
}

/*
 * Adds the chains that packets for this host pass to `reached`, as far as one reading
 * shows them. Appends the ports that their rules name, either those of fail2ban or the
 * others, unless the table's name begins with `skipped`.
 */
static void
follow_incoming(const char *lines, json_t *reached, bool of_bans, const char *skipped,
    struct text *ports)
{
	char table[256] = "", name[256] = "", chain[512];
	const char *family = "ip";

	FOR_EACH_LINE (line, lines) {
		const char *before = "";

		family = streq(line, IPV6_MARK) ? "ip6" : family;
		if (*line == '*')
			snprintf(table, sizeof(table), "%s %s ", family, line + 1);
		if (*line == '*' || sscanf(line, "table %255[^{]", table) == 1)
			*name = '\0';
		if (sscanf(line, "-A %255s", name) != 1)
			sscanf(line, " chain %255s", name);
		snprintf(chain, sizeof(chain), "%s%s", table, name);
		if (has_any(line, "type filter hook in|type filter hook prerouting") ||
		    (has_any(line, "-A INPUT |-A PREROUTING ") &&
			!strstr(table, " nat ")))
			json_object_set_new_nocheck(reached, chain, json_true());
		if (!json_object_get(reached, chain) ||
		    has_any(chain, JUDGED_ELSEWHERE))
			continue;
		FOR_EACH_WORD (word, line, " \t,") {
			if (streq(before, "-j") || streq(before, "-g") ||
			    streq(before, "jump") || streq(before, "goto"))
				json_object_set_new_nocheck(
				    reached, FORMAT("%s%s", table, word), json_true());
			before = word;
		}
		/* Docker keeps other interfaces from a container's address there. */
		if (strstr(name, "PREROUTING") && has_any(line, " ! -i |iifname != ") &&
		    has_any(line, " -d | daddr "))
			continue;
		if (starts_with(table, skipped) ||
		    of_bans != (strstr(table, " f2b-") || strstr(line, " f2b-")))
			continue;
		if (*line == '-')
			other_rules_parse_iptables(line + strlen("-A"), ports);
		else
			other_rules_parse_nftables(line, ports);
	}
}

static void
add_unnamed(const struct flows *flows, const struct flow *flow, const char *named,
    struct ports *unnamed)
{
	FOR_EACH_IN (port, &flow->ports) {
		struct forward behind = flows_find_forward(flows, *port);

		if (!flow_list_has(named, *port) &&
		    (flow_list_has(named, behind.port) ||
			(behind.found && flow_list_has(named, UI_TLS_PORT))))
			ports_add(unnamed, *port);
	}
}

/* Rules of the site do not extend a ban, nor do those of one family serve the other. */
bool
other_rules_find_unnamed(const struct flows *flows, struct ports *unnamed)
{
	AUTO(text) listing = {0}, named = {0};
	json_auto_t *reached = json_object();
	size_t known;

	if (!list_rules(&listing, &listing))
		return false;
	/* A chain may be listed before the one that jumps to it. */
	do {
		known = json_object_size(reached);
		follow_incoming(listing.data, reached, false, "", &named);
	} while (json_object_size(reached) > known);
	FOR_EACH_IN (flow, flows) {
		const char *const skipped[] = {
		    "none", flow->destination.family == AF_INET ? "ip6 " : "ip "};

		for (int i = 0; i < 4 && flow->kind == FLOW_USERS; i++) {
			text_clear(&named);
			follow_incoming(
			    listing.data, reached, i % 2, skipped[i / 2], &named);
			add_unnamed(flows, flow, text_string(&named), unnamed);
		}
	}
	return true;
}
