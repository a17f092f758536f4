#include "firewall/other_rules.h"

#include "base/process.h"
#include "firewall/ruleset.h"

#define COMMAND_MS 5000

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

void
other_rules_parse_nftables(const char *lines, struct text *ports)
{
	bool skips_table = false, skips_chain = false;

	FOR_EACH_LINE (line, lines) {
		const char *list = strstr(line, " dport ");

		if (starts_with(line, "table ")) {
			skips_table = strstr(line, " firewalld {") ||
				      strstr(line, " cmonha_ui {");
		} else if (starts_with(line, "\tchain ")) {
			skips_chain = is_ignored_chain(line + strlen("\tchain "));
		} else if (list && !skips_table && !skips_chain &&
			   !strstr(line, "udp dport")) {
			list += strlen(" dport ");
			text_addf(
			    ports, " %.*s", (int)strspn(list, "0123456789{},- "), list);
		}
	}
}

bool
other_rules_read(struct text *ports)
{
	AUTO(text) iptables = {0}, nftables = {0};
	bool is_cut = false;

	ruleset_list(ARGV("iptables-save"), COMMAND_MS, &iptables, &is_cut);
	ruleset_list(ARGV("ip6tables-save"), COMMAND_MS, &iptables, &is_cut);
	ruleset_list(
	    ARGV("nft", "--terse", "list", "ruleset"), COMMAND_MS, &nftables, &is_cut);
	other_rules_parse_iptables(text_string(&iptables), ports);
	other_rules_parse_nftables(text_string(&nftables), ports);
	if (is_cut)
		text_addf(ports, " " ALL_PORTS);
	return !is_cut;
}
