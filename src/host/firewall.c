#include "host/firewall.h"

#include "base/file.h"
#include "base/member.h"
#include "cluster/finding.h"
#include "host/firewalld.h"
#include "host/ufw.h"

/* More commands than this cannot be read in the one line of a finding. */
#define REMEDY_LENGTH 800

static const struct firewall {
	const char *name;
	void (*find_gaps)(const struct flows *flows, struct flow_gaps *gaps);
	const char *reload; /* NULL if the commands take effect at once */
} firewalls[] = {
    {"firewalld", firewalld_find_gaps, FIREWALLD_RELOAD},
    {"ufw", ufw_find_gaps, NULL},
};

static void
report_gap(const struct firewall *firewall, const struct flow_gap *gap,
    const char *kind, const char *words, json_t *findings)
{
	AUTO(text) what = {0}, commands = {0};

	if (!gap->ports.count)
		return;
	FOR_EACH_IN (port, &gap->ports)
		if (*port != FLOW_VRRP)
			text_addf(
			    &what, "%s%d", what.length ? "," : "on the ports ", *port);
	if (ports_have(&gap->ports, FLOW_VRRP))
		text_addf(&what, "%sby VRRP", what.length ? " and " : "");
	FOR_EACH_WORD (line, text_string(&gap->commands), "\n")
		text_addf(&commands, "%s%s", commands.length ? " && " : "", line);
	if (firewall->reload)
		text_addf(&commands, " && %s", firewall->reload);
	finding_add(findings, kind,
	    commands.length <= REMEDY_LENGTH
		? PATH("run \"%s\"", text_string(&commands))
		: "\"cmonha-ui apply --cluster --dry-run\" prints the missing rules",
	    "%s %s %s", firewall->name, words, text_string(&what));
}

void
firewall_check(const struct cluster *cluster, const struct node *self,
    const char *interface, bool has_default_ports, json_t *findings)
{
	AUTO_FREE struct flows *flows =
	    flows_list(cluster, self, interface, has_default_ports);

	FOR_EACH_OF (firewall, firewalls) {
		AUTO(flow_gaps) gaps = {0};

		firewall->find_gaps(flows, &gaps);
		report_gap(firewall, &gaps.of[FLOW_USERS],
		    gaps.may_admit_users ? "firewall" : "closed",
		    "does not let users in", findings);
		report_gap(firewall, &gaps.of[FLOW_NODES], "firewall",
		    "does not let other nodes in", findings);
		report_gap(firewall, &gaps.of[FLOW_OUTGOING], "firewall",
		    "denies outgoing traffic to other nodes", findings);
	}
}

json_t *
firewall_list_commands(const struct cluster *cluster, const struct node *self,
    const char *interface, bool has_default_ports, bool with_page)
{
	AUTO_FREE struct flows *flows =
	    flows_list(cluster, self, interface, has_default_ports);
	json_t *all = json_object();

	FOR_EACH_OF (firewall, firewalls) {
		AUTO(flow_gaps) gaps = {0};
		AUTO(text) commands = {0};

		firewall->find_gaps(flows, &gaps);
		for (enum flow_kind kind = 0; kind < FLOW_KINDS; kind++)
			if (kind != FLOW_ADMINS || with_page)
				text_add(&commands, &gaps.of[kind].commands);
		if (commands.length && firewall->reload)
			text_addf(&commands, "%s\n", firewall->reload);
		if (commands.length)
			member_set_string(all, firewall->name, commands.data);
	}
	return all;
}
