#include "watch/report.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "base/haproxy_socket.h"
#include "base/haproxy_stat.h"
#include "base/member.h"
#include "base/process.h"
#include "host/watch_report.h"
#include "watch/holder_findings.h"

#define CONFLICT_SECONDS 3

static void *
not_null(void *value)
{
	if (!value)
		log_fatal(EX_OSERR, "out of memory");
	return value;
}

static const char *
server_state(const char *status)
{
	/* "UP 1/3" and "DOWN 1/2" are on their way to the other state. */
	static const struct {
		const char *begin, *state;
	} states[] = {{"UP", "up"}, {"DOWN", "down"}, {"MAINT", "maintenance"},
	    {"DRAIN", "drain"}, {"NOLB", "drain"}, {"no check", "no-check"}};

	for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++)
		if (strncmp(status, states[i].begin, strlen(states[i].begin)) == 0)
			return states[i].state;
	return "unknown";
}

static json_t *
list_servers(const struct text *haproxy)
{
	json_t *servers = not_null(json_array());
	char *copy = copy_string(text_string(haproxy));
	char *rest = copy;
	struct haproxy_server server;

	while (haproxy_next_server(&rest, &server))
		json_array_append_new(servers,
		    not_null(json_pack("{s:s, s:s, s:s, s:I, s:i, s:o}", "backend",
			server.backend, "name", server.name, "state",
			server_state(server.status), "since_ms",
			server.since > 0 ? (json_int_t)server.since * 1000 : 0,
			"sessions", server.sessions, "reason",
			json_sprintf("%s%s%s", server.check,
			    *server.check_code ? "/" : "", server.check_code))));
	free(copy);
	return servers;
}

bool
watched_is_deaf(const struct watched *now)
{
	return now->started && now->network.number &&
	       now->started != now->network.number;
}

void
watched_count_conflict(struct watched *now)
{
	json_t *findings = not_null(json_array());

	holder_findings_add(
	    findings, &now->lookout, &now->settings, now->network.has_vip);
	now->conflict = json_array_size(findings) && !clock_left(now->lookout.handover)
			    ? now->conflict + 1
			    : 0;
	json_decref(findings);
}

static json_t *
list_problems(const struct watched *now)
{
	const char *interface = now->settings.interface;
	json_t *problems = json_array();
	char address[ADDRESS_TEXT_MAX];

	if (now->is_controller_only)
		return problems;
	if (now->liveness == LIVENESS_SILENT)
		json_array_append_new(
		    problems, json_string("HAProxy does not answer: see \"journalctl "
					  "-u cmonha-ui-haproxy\""));
	if (!now->network.has_address)
		json_array_append_new(
		    problems, json_sprintf("this node does not have its address %s",
				  address_format(&now->settings.address, address)));
	if (!now->network.number)
		json_array_append_new(
		    problems, json_sprintf("there is no interface %s", interface));
	else if (!now->network.is_running)
		json_array_append_new(
		    problems, json_sprintf("interface %s is down", interface));
	else if (watched_is_deaf(now))
		json_array_append_new(problems,
		    json_sprintf("interface %s was made again, and keepalived has to "
				 "be restarted",
			interface));
	if (now->conflict >= CONFLICT_SECONDS)
		holder_findings_add(
		    problems, &now->lookout, &now->settings, now->network.has_vip);
	if (now->transitions.state == VRRP_FAULT && !json_array_size(problems) &&
	    clock_left(now->drained_until) == 0)
		json_array_append_new(problems,
		    now->fitness.reason
			? json_sprintf("this node may not hold the virtual IP: %s",
			      now->fitness.reason)
			: json_string("keepalived is in the state FAULT"));
	return problems;
}

/* Left by a reload, as hard-stop-after in haproxy.cfg allows: all children of HAProxy's
 * master but one. proc(5): /proc/PID/task/TID/children. */
static int
count_old_workers(const char *root)
{
	int master = process_read_pid(root, HAPROXY_PID_FILE), count = 0;
	char *name = format_string("/proc/%d/task/%d/children", master, master);
	char *pids = file_read_line(root, name, FILE_LIMIT);

	for (const char *at = pids; at && (at = strchr(at, ' ')); at++)
		count++;
	free(pids);
	free(name);
	return count > 1 ? count - 1 : 0;
}

static json_t *
string_or_null(const char *string)
{
	return not_null(string && *string ? json_string(string) : json_null());
}

int
report_write(const struct watched *now, const char *root)
{
	const struct text *haproxy = &now->report;
	time_t since = now->transitions.since;
	char *version = haproxy_info(text_string(haproxy), "Version");
	json_t *all = not_null(json_pack(
	    "{s:i, s:I, s:i, s:{s:s, s:o}, s:{s:b, s:o, s:i, s:o}, s:{s:o, s:o}, s:o, s:o}",
	    "version", WATCH_REPORT_VERSION, "updated", (json_int_t)time(NULL), "pid",
	    (int)getpid(), "vrrp", "state", vrrp_state_name(now->transitions.state),
	    "since", since ? json_integer(since) : json_null(), "haproxy", "answers",
	    now->liveness == LIVENESS_ANSWERS, "version", string_or_null(version),
	    "old_workers", count_old_workers(root), "servers", list_servers(haproxy),
	    "installed", "haproxy", string_or_null(now->haproxy.version), "keepalived",
	    string_or_null(now->keepalived.version), "leader",
	    leadership_report(&now->leadership), "problems", list_problems(now)));
	struct text content = {0};
	char *path = format_string("%s" WATCH_REPORT_FILE, root);
	int result;

	if (now->is_controller_only)
		json_object_set_new(all, "haproxy", json_null());
	members_print(&content, all, JSON_COMPACT);
	result = file_replace(path, &content, 0644);
	free(version);
	free(path);
	text_free(&content);
	json_decref(all);
	return result;
}

void
report_restore(const char *root, struct transitions *transitions)
{
	char *path = format_string("%s" WATCH_REPORT_FILE, root);
	json_t *all = json_load_file(path, 0, NULL);
	const json_t *vrrp = json_object_get(all, "vrrp");
	const char *state = json_string_value(json_object_get(vrrp, "state"));

	if (state) {
		transitions->state = vrrp_state_find(state);
		transitions->since =
		    (time_t)json_integer_value(json_object_get(vrrp, "since"));
	}
	json_decref(all);
	free(path);
}
