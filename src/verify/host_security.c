#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/process.h"
#include "plan/default_ports.h"
#include "verify/verification.h"

#define SELINUX    "/sys/fs/selinux"
#define COMMAND_MS 20000 /* both tools are written in Python */

static struct ports
list_ports(const struct verification *verification, unsigned kinds)
{
	struct ports ports = cluster_ports(verification->cluster, kinds);

	if (kinds & PORT_LISTEN && verification->has_default_ports) {
		ports_add(&ports, REDIRECT_TLS_PORT);
		ports_add(&ports, REDIRECT_HTTP_PORT);
	}
	return ports;
}

/* Appends its output. False if it fails, or is not installed. */
static bool
run(const char *const argv[], struct text *output)
{
	AUTO(process_result) result =
	    process_run(argv, (struct process_options){.milliseconds = COMMAND_MS});

	text_addf(output, "\n%s", text_string(&result.output));
	return process_succeeded(&result);
}

/* Whether a line that begins so lists it: "tcp 80, 10001-10010", or "80/tcp 53/udp". */
static bool
lists(const struct text *output, const char *begin, int port)
{
	for (char *at = output->data; (at = strstr(at, begin));) {
		at += strlen(begin);
		at += strspn(at, " ");
		if (starts_with(at, "udp"))
			continue;
		while (*(at += strcspn(at, "0123456789\n")) >= '0') {
			long first = strtol(at, &at, 10);
			long last = *at == '-' ? strtol(at + 1, &at, 10) : first;

			if (first <= port && port <= last &&
			    (*at != '/' || at[1] == 't'))
				return true;
		}
	}
	return false;
}

static bool
is_on(const char *root, const char *file)
{
	AUTO_FREE char *line = file_read_line(root, file, FILE_LIMIT);

	return line && *line == '1';
}

/* HAProxy may bind and connect to ports of the web's types alone. */
static void
try_selinux(struct verification *verification)
{
	AUTO(text) types = {0}, denied = {0};
	struct ports ports;
	unsigned kinds = 0;

	if (verification->self->roles & NODE_PROXY)
		kinds = PORT_LISTEN | PORT_STATS | PORT_UI | PORT_SERVICE;
	if (verification->self->roles & NODE_CONTROLLER &&
	    cluster_follows(verification->cluster))
		kinds |= PORT_LEADER | PORT_RPC;
	if (!kinds)
		return;
	ports = list_ports(verification, kinds | PORT_CHECK);
	if (!run(ARGV("semanage", "port", "--list"), &types))
		finding_add(verification->findings, "untried",
		    "install semanage, and run this as root",
		    "SELinux enforces, and the types of ports cannot be read");
	else
		FOR_EACH_IN (port, &ports)
			if (!lists(&types, "\nhttp_port_t ", *port) &&
			    !lists(&types, "\nhttp_cache_port_t ", *port))
				text_addf(&denied, " %d", *port);
	if (denied.length)
		finding_add(verification->findings, "selinux",
		    "run \"semanage port -a -t http_port_t -p tcp PORT\" for each",
		    "SELinux keeps HAProxy from the ports%s", denied.data);
}

/* Appends what the services of the zone open. */
static void
add_services(struct text *zone)
{
	const char *line = text_find_directive(zone, "services:");
	AUTO_FREE char *names = copy_first_line(line);

	FOR_EACH_WORD (name, names ? names : "", " ")
		run(ARGV("firewall-cmd", "--info-service", name), zone);
}

/*
 * A rich rule or another zone may let users in all the same, so it is a note. Other
 * firewalls show in what verify_tcp() and verify_vrrp() find.
 */
static void
try_firewalld(struct verification *verification)
{
	const char *which[] = {
	    "firewall-cmd", "--get-zone-of-interface", verification->interface, NULL};
	const char *argv[] = {"firewall-cmd", "--list-all", NULL, NULL};
	AUTO(text) name = {0}, zone = {0}, closed = {0};
	struct ports ports = {.count = 0};
	char option[64] = "--zone=";

	if (run(which, &name) && sscanf(name.data, "%50s", strchr(option, '\0')) == 1)
		argv[2] = option;
	if (run(argv, &zone) && !strstr(zone.data, "target: ACCEPT")) {
		add_services(&zone);
		ports = list_ports(verification, PORT_LISTEN | PORT_CHECK);
	}
	FOR_EACH_IN (port, &ports)
		if (!lists(&zone, " ports:", *port))
			text_addf(&closed, " %d", *port);
	if (closed.length)
		finding_add(verification->findings, "firewall",
		    "see Firewall in cmonha-ui(7)",
		    "firewalld's zone of %s does not open the ports%s",
		    verification->interface, closed.data);
}

void
verify_host_security(struct verification *verification, const char *root)
{
	if (is_on(root, SELINUX "/enforce") &&
	    !is_on(root, SELINUX "/booleans/haproxy_connect_any"))
		try_selinux(verification);
	if (verification->self->roles & NODE_PROXY)
		try_firewalld(verification);
}
