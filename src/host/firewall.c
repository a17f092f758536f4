#include "host/firewall.h"

#include <stdio.h>

#include "base/file.h"
#include "base/process.h"
#include "base/value.h"
#include "cluster/finding.h"
#include "plan/default_ports.h"

#define COMMAND_MS 20000 /* both tools are written in Python */
/* A network that is no larger, and has a node in it, is taken for that of the nodes. */
#define NODES_HOST_BITS 4

bool
firewall_list_has(const char *list, int port)
{
	for (const char *at = list; *(at += strcspn(at, "0123456789"));) {
		char *end;
		long first = strtol(at, &end, 10);
		long last =
		    *end == '-' || *end == ':' ? strtol(end + 1, &end, 10) : first;
		const char *protocol = end + strcspn(end, "/ ");

		if (first <= port && port <= last && !starts_with(protocol, "/udp"))
			return true;
		at = end;
	}
	return false;
}

static bool
zone_opens(const struct text *zone, int port)
{
	FOR_EACH_LINE (line, text_string(zone))
		if (starts_with(value_trim(line), "ports:") &&
		    firewall_list_has(line, port))
			return true;
	return false;
}

/* Appends what the services of the zone open. */
static void
add_services(struct text *zone)
{
	AUTO_FREE char *names = copy_first_line(text_find_directive(zone, "services:"));

	FOR_EACH_WORD (name, names ? names : "", " ")
		process_append(
		    ARGV("firewall-cmd", "--info-service", name), COMMAND_MS, zone);
}

/* A rich rule, or a zone for some sources, may let users in all the same. */
static bool
has_exceptions(const struct text *zone)
{
	AUTO(text) zones = {0};

	process_append(ARGV("firewall-cmd", "--get-active-zones"), COMMAND_MS, &zones);
	return text_find_directive(zone, "rule") || strstr(zones.data, "sources:");
}

static void
check_firewalld(const struct cluster *cluster, const char *interface,
    const struct ports *users, json_t *findings)
{
	AUTO(text) name = {0}, zone = {0}, closed = {0}, remedy = {0};
	struct ports ports = *users;
	char option[64] = "--zone=";
	const char *chosen = NULL;
	size_t open = 0;

	if (process_append(ARGV("firewall-cmd", "--get-zone-of-interface", interface),
		COMMAND_MS, &name) &&
	    sscanf(name.data, "%50s", strchr(option, '\0')) == 1)
		chosen = option;
	if (!process_append(
		ARGV("firewall-cmd", "--list-all", chosen), COMMAND_MS, &zone) ||
	    strstr(zone.data, "target: ACCEPT"))
		return;
	add_services(&zone);
	ports_add(&ports, cluster->check_port);
	text_addf(&remedy, "run \"firewall-cmd --permanent%s%s", chosen ? " " : "",
	    chosen ? chosen : "");
	FOR_EACH_IN (port, &ports) {
		if (zone_opens(&zone, *port)) {
			open += *port != cluster->check_port;
			continue;
		}
		text_addf(&closed, " %d", *port);
		text_addf(&remedy, " --add-port=%d/tcp", *port);
	}
	text_addf(&remedy, " && firewall-cmd --reload\"");
	if (closed.length)
		finding_add(findings,
		    open || has_exceptions(&zone) ? "firewall" : "closed", remedy.data,
		    "firewalld's zone of %s does not open the ports%s", interface,
		    closed.data);
}

/* `from` is the last column of a rule: "Anywhere", or an address with its length. */
static bool
is_for_nodes(const struct cluster *cluster, char *from)
{
	struct prefix source;

	from[strcspn(from, " ")] = '\0';
	if (prefix_parse(from, &source))
		return false;
	if (source.length < 0)
		source.length = address_bits(&source.address);
	FOR_EACH_NODE (node, cluster)
		if (prefix_contains(&source, &node->address))
			return address_bits(&source.address) - source.length <=
			       NODES_HOST_BITS;
	return false;
}

/* `to` is the first column: "[ADDRESS] [PORTS] [(PROFILE)] [(v6)] [on INTERFACE]". */
static bool
rule_covers(char *to, int port)
{
	char *on = strstr(to, " on ");
	bool names_ports = false;
	struct prefix address;

	if (on)
		*on = '\0';
	to[strcspn(to, "(")] = '\0';
	FOR_EACH_WORD (word, to, " ") {
		if (streq(word, "Anywhere") || streq(word, "Anywhere/tcp") ||
		    !prefix_parse(word, &address))
			continue;
		if (firewall_list_has(word, port))
			return true;
		names_ports = true;
	}
	return !names_ports;
}

/* The first rule for everybody decides; one for some users can only let them in. */
static bool
ufw_opens(const struct cluster *cluster, const struct text *status, int port)
{
	static const char *const actions[] = {
	    " ALLOW IN ", " LIMIT IN ", " DENY IN ", " REJECT IN "};

	FOR_EACH_LINE (line, text_string(status)) {
		for (size_t i = 0; i < COUNT_OF(actions); i++) {
			char *action = strstr(line, actions[i]), *from;
			bool allows = i < 2;

			if (!action)
				continue;
			from = value_trim(action + strlen(actions[i]));
			*action = '\0';
			if ((allows ? !is_for_nodes(cluster, from)
				    : starts_with(from, "Anywhere")) &&
			    rule_covers(line, port))
				return allows;
		}
	}
	return strstr(text_string(status), "allow (incoming)") != NULL;
}

static void
check_ufw(const struct cluster *cluster, const struct ports *users, json_t *findings)
{
	AUTO(text) status = {0}, closed = {0};
	size_t open = 0;

	if (!process_append(ARGV("ufw", "status", "verbose"), COMMAND_MS, &status) ||
	    !strstr(status.data, "Status: active"))
		return;
	FOR_EACH_IN (port, users)
		if (ufw_opens(cluster, &status, *port))
			open++;
		else
			text_addf(&closed, "%s%d", closed.length ? "," : "", *port);
	if (closed.length)
		finding_add(findings, open ? "firewall" : "closed",
		    PATH("run \"ufw allow %s/tcp\"", closed.data),
		    "ufw does not let users in on the ports %s", closed.data);
}

void
firewall_check(const struct cluster *cluster, const char *interface,
    bool has_default_ports, json_t *findings)
{
	struct default_ports defaults = default_ports_find(cluster);
	struct ports users = cluster_ports(cluster, PORT_LISTEN);

	/*
	 * A host's firewall sees ports 443 and 80 of the virtual IP under these
	 * numbers.
	 */
	ports_add(&users, has_default_ports && defaults.tls ? REDIRECT_TLS_PORT : 0);
	ports_add(&users, has_default_ports && defaults.http ? REDIRECT_HTTP_PORT : 0);
	check_firewalld(cluster, interface, &users, findings);
	check_ufw(cluster, &users, findings);
}
