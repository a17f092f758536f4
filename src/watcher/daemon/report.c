#include "daemon/report.h"

#include <jansson.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "base/member.h"
#include "base/process.h"
#include "cluster/finding.h"
#include "cluster/services.h"
#include "daemon/old_workers.h"
#include "failover/holder_findings.h"
#include "haproxy/haproxy_socket.h"
#include "haproxy/haproxy_stat.h"
#include "haproxy/refusals.h"
#include "host/server_list.h"
#include "host/template_restrictions.h"
#include "host/units.h"
#include "host/watch_report.h"

#define CONFLICT_SECONDS 3

static json_t *
list_servers(const struct watched *now)
{
	AUTO(server_list) list = server_list_parse(&now->report);
	json_t *servers = json_array();

	FOR_EACH_IN (server, &list)
		json_array_append_new(servers,
		    json_pack("{s:s, s:s, s:s, s:I, s:i, s:I, s:o}", "backend",
			server->backend, "name", server->name, "state",
			haproxy_state(server->status), "since_ms",
			server->since > 0 ? (json_int_t)server->since * 1000 : 0,
			"sessions", server->sessions, "recent",
			(json_int_t)recent_use_count(&now->use, server), "reason",
			json_sprintf("%s%s%s", server->check,
			    *server->check_code ? "/" : "", server->check_code)));
	return servers;
}

/* While no node is better, the first two defects are told by the findings of their
 * causes. */
static void
add_impairment(const struct watched *now, json_t *found)
{
	const struct impairment *impairment = &now->impairment;
	enum defect defect = impairment->defect;
	bool refuses_users = defect == DEFECT_NO_DATA && impairment->bad_seconds;
	AUTO(text) details = {0};
	json_t *finding;

	if (!impairment->is_impaired && defect != DEFECT_NO_ROUTE &&
	    defect != DEFECT_UNREACHABLE)
		return;
	if (defect == DEFECT_NO_ROUTE && now->unroutable.family != AF_UNSPEC)
		text_addf(&details, " at %s", ADDRESS_TEXT(&now->unroutable));
	if (impairment->is_unconfirmed && watched_is_active(now))
		text_addf(&details, "; %s",
		    impairment_is_ignored(impairment)
			? "it has taken the virtual IP back, because no user could connect to its successor"
		    : now->syn_monitor.has_seen_no_syn
			? "no user's connection has arrived since it took the virtual IP"
			: "it keeps the virtual IP unless users fail to connect and another node is healthy");
	finding = finding_add(found, "impaired", defect_remedy(defect),
	    "this node is impaired%s: %s%s",
	    impairment->handovers && !watched_is_active(now)
		? ", and has handed the virtual IP over"
		: "",
	    defect_sentence(defect), text_string(&details));
	member_set_bool(finding, "way_of_users", refuses_users);
	if (refuses_users && watched_is_active(now))
		member_set_string(
		    finding, "severity", severity_name(SEVERITY_CRITICAL));
}

static void
add_conflict(const struct watched *now, json_t *found)
{
	AUTO_FREE struct local_addresses *addresses = allocate(sizeof(*addresses));

	holder_findings_add(found, &now->monitor, &now->settings, now->network.has_vip);
	if (!watched_is_active(now) && network_local_addresses(addresses) == 0)
		holder_findings_add_strays(
		    found, &now->monitor, addresses, unit_runs_host_keepalived(""));
}

static json_t *
list_problems(const struct watched *now)
{
	const char *interface = now->settings.interface;
	json_t *found = json_array();

	if (now->is_controller_only)
		return found;
	if (now->liveness == LIVENESS_SILENT)
		finding_add(found, "watch", "see \"journalctl -u cmonha-ui-haproxy\"",
		    "HAProxy does not answer");
	if (!now->network.has_address)
		finding_add(found, "watch", NULL,
		    "this node does not have its address %s",
		    ADDRESS_TEXT(&now->settings.address));
	/* The remedy is in the text, because it is for another node. */
	if (*now->leadership.successor)
		finding_add(found, "watch", REMEDY_IN_TEXT,
		    "this node takes no users, because %s has replaced it as the primary: run \"cmonha-ui apply --cluster\" on %s, or if that is lost, give this node another priority and apply that",
		    now->leadership.successor, now->leadership.successor);
	if (now->withdrawal.is_impaired)
		finding_add(found, "impaired", defect_remedy(now->withdrawal.defect),
		    "this node is impaired%s: %s",
		    now->withdrawal.yields ? ", and takes no users" : "",
		    defect_sentence(now->withdrawal.defect));
	if (now->is_balanced)
		return found;
	if (!now->network.number)
		finding_add(
		    found, "watch", NULL, "there is no interface %s", interface);
	else if (!now->network.is_running)
		finding_add(found, "watch", NULL, "interface %s is down", interface);
	else if (watched_has_new_interface(now))
		finding_add(found, "watch", NULL,
		    "interface %s was recreated, and keepalived has to be restarted",
		    interface);
	holder_findings_add_checksums(found, &now->monitor);
	if (now->conflict >= CONFLICT_SECONDS)
		add_conflict(now, found);
	add_impairment(now, found);
	if (now->transitions.state != VRRP_FAULT || json_array_size(found) ||
	    clock_left(now->drained_until) > 0)
		return found;
	if (now->fitness.reason)
		finding_add(found, "watch", NULL, MAY_NOT_HOLD, now->fitness.reason);
	else
		finding_add(found, "watch",
		    "see \"journalctl -u cmonha-ui-keepalived\" for the cause, such as an interface or a script that your keepalived.conf tracks",
		    "keepalived is in the state FAULT");
	return found;
}

/* A drained node is usually switched off next, and can then tell nothing itself. */
static void
add_drains(json_t *all, const struct leadership *leadership)
{
	json_auto_t *drains = leadership_find_drains(leadership);
	json_auto_t *details = json_array();
	json_t *names = json_array(), *drain;
	const char *name;

	json_object_foreach (drains, name, drain) {
		json_array_append_new(names, json_string(name));
		json_array_append_new(
		    details, json_pack("{s:s, s:O}", "name", name, "drain", drain));
	}
	json_object_set_new(all, "drained_peers", names);
	if (json_array_size(details))
		json_object_set(all, "peer_drains", details);
}

static void
note_refusals(const struct watched *now, const char *table, const char *what,
    const char *remedy, json_t *notes)
{
	struct refusals refused = refusals_read(text_string(&now->report), table);

	if (refused.count)
		finding_add(notes, "refusals", remedy,
		    "in the last hour HAProxy has refused %lld %s%s, %sfrom %s",
		    refused.count, what, refused.count > 1 ? "s" : "",
		    refused.clients > 1 ? "most often " : "",
		    ADDRESS_TEXT(&refused.most));
}

static json_t *
list_notes(const struct watched *now)
{
	json_t *notes = json_array();

	note_refusals(now, REFUSED_CONNECTIONS, "connection",
	    "if many users share that address, raise client_connections in section [ui]",
	    notes);
	note_refusals(now, REFUSED_CHANGES, "possibly retried write request",
	    "if there was no failover or double click, check that your load balancer keeps each "
	    "client on one proxy",
	    notes);
	prober_add_notes(&now->prober, notes);
	haproxy_watchdog_add_note(&now->proxy_watchdog, notes);
	haproxy_watchdog_add_note(&now->leader_watchdog, notes);
	return notes;
}

static json_t *
describe_haproxy(const struct watched *now, const char *root)
{
	AUTO_FREE char *version = haproxy_info(text_string(&now->report), "Version");
	json_t *haproxy = json_object();

	member_set_bool(haproxy, "answers", now->liveness == LIVENESS_ANSWERS);
	member_set_string(haproxy, "version", version);
	member_set_integer(
	    haproxy, "old_workers", old_workers_count(root, SERVICE_HAPROXY));
	json_object_set_new(haproxy, "servers", list_servers(now));
	return haproxy;
}

/*
 * The measurement finds missing data by itself, and dates that more exactly, unless
 * HAProxy allows it no more than a connection.
 */
static bool
has_unmeasured_defect(const struct impairment *impairment, const char *root)
{
	return impairment->bad_seconds &&
	       (impairment->defect != DEFECT_NO_DATA ||
		   file_exists(BELOW(root, TEMPLATE_RESTRICTIONS_FILE)));
}

/* A hung HAProxy fails the check without being told. */
static enum proxy_state
judge_proxy(const struct watched *now)
{
	if (now->withdrawal.yields || *now->leadership.successor ||
	    now->liveness == LIVENESS_SILENT)
		return PROXY_OUT;
	return now->withdrawal.defect ? PROXY_IN : PROXY_HEALTHY;
}

int
report_write(const struct watched *now, const char *root)
{
	const char *haproxy = now->haproxy.version,
		   *keepalived = now->keepalived.version;
	time_t since = now->transitions.since;
	struct prober_facts facts = watched_prober_facts(now);
	json_auto_t *all = json_object();

	member_set_integer(all, "version", WATCH_REPORT_VERSION);
	member_set_integer(all, "updated", time(NULL));
	member_set_integer(all, "pid", getpid());
	if (has_unmeasured_defect(&now->impairment, root))
		member_set_bool(all, "has_defect", true);
	/*
	 * A restarted watcher forgets which defects it ignores, and must not hand the
	 * virtual IP over for them again.
	 */
	if (watched_is_active(now) && now->syn_monitor.has_seen_no_syn &&
	    !now->impairment.ignored_defects)
		member_set_bool(all, "is_unvisited", true);
	if (now->is_balanced)
		member_set_string(all, "proxy", proxy_state_name(judge_proxy(now)));
	json_object_set_new(all, "vrrp",
	    json_pack("{s:s, s:o?}", "state", vrrp_state_name(now->transitions.state),
		"since", since ? json_integer(since) : NULL));
	json_object_set_new(all, "haproxy",
	    now->is_controller_only ? json_null() : describe_haproxy(now, root));
	json_object_set_new(all, "installed",
	    json_pack("{s:s?, s:s?}", "haproxy", *haproxy ? haproxy : NULL,
		"keepalived", *keepalived ? keepalived : NULL));
	json_object_set_new(all, "leader", leadership_report(&now->leadership));
	add_drains(all, &now->leadership);
	json_object_set_new(all, "problems", list_problems(now));
	vrrp_priority_add_finding(&now->monitor.priority, member(all, "problems"));
	prober_add_findings(&now->prober, &facts, member(all, "problems"));
	blind_spots_add_findings(&now->blind_spots, member(all, "problems"));
	json_object_set_new(all, "pids", blind_spots_list_pids(&now->blind_spots));
	json_object_set_new(all, "notes", list_notes(now));
	return members_write(BELOW(root, WATCH_REPORT_FILE), all);
}

void
report_restore(const char *root, struct transitions *transitions)
{
	json_auto_t *all = members_read(BELOW(root, WATCH_REPORT_FILE));

	if (member_text(all, "vrrp.state")) {
		transitions->state = vrrp_state_find(member_text(all, "vrrp.state"));
		transitions->since = (time_t)member_integer(all, "vrrp.since");
	}
}
