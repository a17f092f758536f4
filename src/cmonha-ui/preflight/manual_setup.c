#include "preflight/manual_setup.h"

#include "base/listener_program.h"
#include "base/process.h"
#include "deploy/host_conf.h"
#include "preflight/host_keepalived.h"

#define HAPROXY_FILES "/etc/haproxy/{haproxy.cfg,conf.d/*.cfg}"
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
	pid_t keepalived = process_read_pid(machine->root, HOST_KEEPALIVED_PID_FILE);
	struct manual_setup setup = {0};

	setup.has_keepalived =
	    keepalived > 0 && machine_has(machine, PATH("/proc/%d", keepalived)) &&
	    files_have(machine, cluster, HOST_KEEPALIVED_CONF, find_vip);
	if (!files_have(machine, cluster, HAPROXY_FILES, find_check_port))
		return setup;
	/*
	 * The files outlive a migration, after which the ports are those of our
	 * HAProxy.
	 */
	FOR_EACH_IN (port, &needed)
		if (!(applied->node_count && cluster_uses_port(applied, *port)) &&
		    only_haproxy_has(*port))
			ports_add(&setup.ports, *port);
	return setup;
}

void
manual_setup_report(
    const struct manual_setup *setup, bool is_dry_run, struct problems *problems)
{
	bool has_haproxy = setup->ports.count > 0;

	if (!has_haproxy && !setup->has_keepalived)
		return;
	(has_haproxy && !is_dry_run ? problem_error : problem_warning)(problems,
	    WHOLE_FILE,
	    "the manual setup still runs on this node: %s \"systemctl disable --now%s%s%s\" here, "
	    "unless these services have other duties, such as balancing a database; "
	    "see \"Migrating from the manual setup\" in cmonha-ui(7)",
	    is_dry_run ? "as the last step before the apply, run" : "run",
	    has_haproxy ? " haproxy" : "", setup->has_keepalived ? " keepalived" : "",
	    has_haproxy ? "; systemctl stop xinetd" : "");
}
