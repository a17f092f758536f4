#include "preflight/manual_setup.h"

#include "base/listener.h"
#include "base/listener_program.h"
#include "deploy/host_conf.h"
#include "host/units.h"
#include "preflight/host_keepalived.h"

#define HAPROXY_FILES "/etc/haproxy/{haproxy.cfg,conf.d/*.cfg}"
#define VENDOR_SCRIPT "/usr/local/sbin/cmonhachk"
#define VENDOR_PORT   9201 /* the port of cmonhachk */
#define PROGRAMS_MAX  4

struct search {
	const struct cluster *cluster;
	bool is_found;
};

/* Looks for the check's port in a line like "default-server port 9201 inter 20s". */
static void
find_check_port(struct host_conf *conf, const struct host_line *line)
{
	struct search *search = conf->context;
	char *rest = line->text;

	for (const char *word; *(word = host_conf_word(&rest)) && *word != '#';) {
		long port = streq(word, "port") ? strtol(rest, NULL, 10) : 0;

		search->is_found |=
		    port == VENDOR_PORT || port == search->cluster->check_port;
	}
}

static void
find_vip(struct host_conf *conf, const struct host_line *line)
{
	struct search *search = conf->context;
	char *rest = line->text;
	struct prefix found;

	for (const char *word;
	     *(word = host_conf_word(&rest)) && !strchr("#!", *word);) {
		if (starts_with(word, "include"))
			host_conf_include(conf, host_conf_word(&rest), line->problems);
		if (!prefix_parse(word, &found))
			search->is_found |=
			    cluster_has_vip(search->cluster, &found.address);
	}
}

static bool
files_have(const struct machine *machine, const struct cluster *cluster,
    const char *pattern, void (*find)(struct host_conf *, const struct host_line *))
{
	struct search search = {.cluster = cluster};
	struct host_conf conf = {.machine = machine, .take = find, .context = &search};
	AUTO(problems) none = {0};

	host_conf_include(&conf, pattern, &none);
	return search.is_found;
}

static bool
only_haproxy_has(int port)
{
	struct listener_program programs[PROGRAMS_MAX];
	size_t count = listener_programs(&address_any, port, programs, PROGRAMS_MAX);

	FOR_EACH (program, programs, count)
		if (!streq(program->name, "haproxy"))
			return false;
	return count > 0;
}

struct manual_setup
manual_setup_find(const struct machine *machine, const struct cluster *cluster,
    const struct cluster *applied)
{
	struct ports needed = cluster_ports(cluster, PORT_LISTEN | PORT_STATS);
	struct manual_setup setup = {0};
	AUTO(listeners) listeners = {0};

	setup.has_keepalived =
	    unit_runs_host_keepalived(machine->root) &&
	    files_have(machine, cluster, HOST_KEEPALIVED_CONF, find_vip);
	if (!files_have(machine, cluster, HAPROXY_FILES, find_check_port))
		return setup;
	/*
	 * The files outlive a migration, after which the ports are those of our
	 * HAProxy. If the old one is started again, the two share them.
	 */
	listeners_read(&listeners);
	FOR_EACH_IN (port, &needed) {
		if (!only_haproxy_has(*port))
			continue;
		if (!(applied->node_count && cluster_uses_port(applied, *port)))
			ports_add(&setup.ports, *port);
		else if (listeners_count_services(&listeners, *port) > 1)
			setup.shares_ports = true;
	}
	return setup;
}

bool
manual_setup_has_traces(const struct machine *machine, const struct cluster *cluster)
{
	return machine_has(machine, VENDOR_SCRIPT) ||
	       files_have(machine, cluster, HOST_KEEPALIVED_CONF, find_vip);
}

void
manual_setup_report(
    const struct manual_setup *setup, bool is_dry_run, struct problems *problems)
{
	bool holds_ports = setup->ports.count > 0;
	bool has_haproxy = holds_ports || setup->shares_ports;
	const char *services = FORMAT("%s%s", has_haproxy ? " haproxy" : "",
	    setup->has_keepalived ? " keepalived" : "");

	if (!*services)
		return;
	(holds_ports && !is_dry_run ? problem_error : problem_warning)(problems,
	    WHOLE_FILE,
	    "the manual setup still runs on this node: %s \"systemctl disable --now%s; systemctl mask%s%s\" here, "
	    "unless these services have other duties, such as balancing a database; "
	    "see \"Migrating from the manual setup\" in cmonha-ui(7)",
	    is_dry_run ? "as the last step before the apply, run" : "run", services,
	    services, holds_ports ? "; systemctl stop xinetd" : "");
}
