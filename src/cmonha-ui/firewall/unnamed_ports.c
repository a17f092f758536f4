#include "firewall/unnamed_ports.h"

#include <jansson.h>
#include <stdio.h>

#include "firewall/other_rules.h"

/* Our own table, and the tables and chains that ufw and firewalld list themselves. */
#define JUDGED_ELSEWHERE                                                               \
	" cmonha_ui | firewalld |_ZONES|_POLICIES| ufw-user-| ufw6-user-"

/* The place of a line in the listings. A table reads "FAMILY NAME " in both formats. */
struct location {
	bool is_in_ip6tables;
	char table[256], chain[256];
	char path[512]; /* the table and the chain */
};

/* `parts` are separated by bars. */
static bool
has_any(const char *text, const char *parts)
{
	FOR_EACH_WORD (part, parts, "|")
		if (strstr(text, part))
			return true;
	return false;
}

static void
advance(struct location *at, const char *line)
{
	if (streq(line, OTHER_RULES_IPV6))
		at->is_in_ip6tables = true;
	if (*line == '*')
		snprintf(at->table, sizeof(at->table), "%s %s ",
		    at->is_in_ip6tables ? "ip6" : "ip", line + 1);
	if (*line == '*' || sscanf(line, "table %255[^{]", at->table) == 1)
		*at->chain = '\0';
	if (sscanf(line, "-A %255s", at->chain) != 1)
		sscanf(line, " chain %255s", at->chain);
	snprintf(at->path, sizeof(at->path), "%s%s", at->table, at->chain);
}

static bool
is_entry(const struct location *at, const char *line)
{
	if (has_any(line, "-A INPUT |-A PREROUTING "))
		return !strstr(at->table, " nat ");
	return has_any(line, "type filter hook in|type filter hook prerouting");
}

static bool
is_incoming(const struct location *at, const json_t *chains)
{
	return json_object_get(chains, at->path) &&
	       !has_any(at->path, JUDGED_ELSEWHERE);
}

static void
add_jumps(const struct location *at, const char *line, json_t *chains)
{
	bool is_target = false;

	FOR_EACH_WORD (word, line, " \t,") {
		if (is_target)
			json_object_set_new_nocheck(
			    chains, FORMAT("%s%s", at->table, word), json_true());
		is_target = streq(word, "-j") || streq(word, "-g") ||
			    streq(word, "jump") || streq(word, "goto");
	}
}

/* Returns the set of the chains that packets for this host pass, by their paths. */
static json_t *
find_incoming_chains(const char *lines)
{
	json_t *chains = json_object();
	size_t known;

	/* A chain may be listed before the one that jumps to it. */
	do {
		struct location at = {0};

		known = json_object_size(chains);
		FOR_EACH_LINE (line, lines) {
			advance(&at, line);
			if (is_entry(&at, line))
				json_object_set_new_nocheck(
				    chains, at.path, json_true());
			if (is_incoming(&at, chains))
				add_jumps(&at, line, chains);
		}
	} while (json_object_size(chains) > known);
	return chains;
}

/* With such a rule Docker keeps other interfaces from a container's address. */
static bool
guards_container(const struct location *at, const char *line)
{
	return strstr(at->chain, "PREROUTING") && has_any(line, " ! -i |iifname != ") &&
	       has_any(line, " -d | daddr ");
}

/* The ports that rules name. A site's rule for our port does not extend a ban to it. */
struct named {
	struct text by_site, by_fail2ban;
};

static void
named_free(struct named *named)
{
	text_free(&named->by_site);
	text_free(&named->by_fail2ban);
}

/* Leaves out the tables whose name begins with `skipped`, unless that is NULL. */
static void
find_named(
    const char *lines, const json_t *chains, const char *skipped, struct named *named)
{
	struct location at = {0};

	FOR_EACH_LINE (line, lines) {
		struct text *ports = &named->by_site;

		advance(&at, line);
		if (!is_incoming(&at, chains) || guards_container(&at, line) ||
		    (skipped && starts_with(at.table, skipped)))
			continue;
		if (strstr(at.table, " f2b-") || strstr(line, " f2b-"))
			ports = &named->by_fail2ban;
		if (*line == '-')
			other_rules_parse_iptables(line + strlen("-A"), ports);
		else
			other_rules_parse_nftables(line, ports);
	}
}

static void
add_unnamed(const struct flows *flows, const struct flow *flow, const struct text *list,
    struct ports *unnamed)
{
	const char *named = text_string(list);

	FOR_EACH_IN (port, &flow->ports) {
		struct forward behind = flows_find_forward(flows, *port);

		if (!flow_list_has(named, *port) &&
		    (flow_list_has(named, behind.port) ||
			(behind.found && flow_list_has(named, UI_TLS_PORT))))
			ports_add(unnamed, *port);
	}
}

bool
unnamed_ports_find(const struct flows *flows, struct ports *unnamed)
{
	AUTO(text) listing = {0};
	json_auto_t *chains = NULL;

	if (!other_rules_list(&listing, &listing))
		return false;
	chains = find_incoming_chains(listing.data);
	FOR_EACH_IN (flow, flows) {
		const char *other_family =
		    flow->destination.family == AF_INET ? "ip6 " : "ip ";
		/* A rule of the other family must not hide the lack of one in this. */
		const char *const views[] = {NULL, other_family};

		if (flow->kind != FLOW_USERS)
			continue;
		FOR_EACH_OF (skipped, views) {
			AUTO(named) named = {0};

			find_named(listing.data, chains, *skipped, &named);
			add_unnamed(flows, flow, &named.by_site, unnamed);
			add_unnamed(flows, flow, &named.by_fail2ban, unnamed);
		}
	}
	return true;
}
