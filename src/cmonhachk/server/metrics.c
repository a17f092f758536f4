#include "server/metrics.h"

#include <string.h>

#include "cluster/finding.h"
#include "clustercontrol/verdict.h"
#include "host/watch_report.h"
#include "overview/view.h"

enum type { GAUGE, COUNTER, INFO, STATESET, SUMMARY };

/* As OpenMetrics calls it, as the older format does, and how a sample's name ends. */
static const struct {
	const char *open, *text, *suffix;
} types[] = {
    [GAUGE] = {"gauge", "gauge", ""},
    [COUNTER] = {"counter", "counter", "_total"},
    [INFO] = {"info", "gauge", "_info"},
    [STATESET] = {"stateset", "gauge", ""},
    [SUMMARY] = {"summary", "summary", ""},
};

/* A list of /status, or of derive(), whose items are samples. */
struct samples {
	const char *list;         /* NULL: /status itself is the one item */
	const char *labels[4][2]; /* label, member */
};

/* clang-format off */
#define EACH(list, ...) &(const struct samples){list, {__VA_ARGS__}}
#define EACH_PERIOD     EACH("periods", {"period", "period"})
#define EACH_SERVER     EACH("haproxy.servers", {"backend", "backend"}, {"server", "name"})

static const struct family {
	const char *name; /* after "cmonha_"; the value of one in seconds is in ms */
	enum type type;
	const char *value;             /* an item's member; without it, no sample */
	const struct samples *samples; /* NULL: one, without labels */
	const char *help;
} families[] = {
    /* clang-format on */
    {"build", INFO, "version", EACH(NULL, {"version", "version"}),
	"The version of the running health check, cmonhachk."},
    {"node", INFO, "node", EACH(NULL, {"node", "node"}),
	"This node's name in the cluster file."},
    {"cluster_file", INFO, "checksum", EACH(NULL, {"checksum", "checksum"}),
	"The checksum of the cluster file that was last applied."},
    {"settings", INFO, "settings", EACH(NULL, {"checksum", "settings"}),
	"The checksum of the applied settings, which ignores the comments in the cluster file."},
    {"haproxy", INFO, "haproxy.version", EACH(NULL, {"version", "haproxy.version"}),
	"The version of the running HAProxy."},
    {"role", STATESET, "is", EACH("role_set", {"cmonha_role", "name"}),
	"The role of this node: leader, follower or unknown."},
    {"reason", STATESET, "is", EACH("reason_set", {"cmonha_reason", "name"}),
	"The reason why this node has its role."},
    {"vrrp_state", STATESET, "is", EACH("vrrp_set", {"cmonha_vrrp_state", "name"}),
	"The VRRP state of this node's keepalived."},
    {"has_data", GAUGE, "has_data", NULL,
	"1 if this node's controller has the data that users should see, as the leader does."},
    {"shown", GAUGE, "shown", NULL, "1 if users may be sent to this node."},
    {"drained", GAUGE, "drained", NULL, "1 if this node is drained for maintenance."},
    {"drain", INFO, "drain",
	EACH(NULL, {"author", "drain.author"}, {"reason", "drain.reason"}),
	"Who has drained this node, and why."},
    {"drain_end_timestamp_seconds", GAUGE, "drain_end_ms", NULL,
	"When the drain expires."},
    {"certificate_expiry_timestamp_seconds", GAUGE, "certificate_end_ms", NULL,
	"When the certificate that HAProxy serves expires."},
    {"role_age_seconds", GAUGE, "since_ms", NULL,
	"Time since this node's role, or the reason for it, last changed."},
    {"reply_age_seconds", GAUGE, "age_ms", NULL,
	"Age of the latest reply from this node's controller."},
    {"uptime_seconds", GAUGE, "uptime_ms", NULL,
	"Time since this cmonhachk was started."},
    {"cluster_file_edited", GAUGE, "edited", NULL,
	"1 if the cluster file differs from the applied one."},
    {"transitions", COUNTER, "counters.transitions", NULL,
	"Changes of this node's role, or of the reason for it."},
    {"rounds", COUNTER, "counters.rounds", NULL,
	"How often the health check has queried the controllers."},
    {"answers", COUNTER, "counters.answers", NULL,
	"HTTP responses that the health check has sent."},
    {"answers_refused", COUNTER, "counters.refused", NULL,
	"HTTP requests that the health check has refused because the client is not allowed."},
    {"connections_dropped", COUNTER, "counters.dropped", NULL,
	"Connections that the health check has closed without a response."},
    {"controller_port", GAUGE, "controller.port", NULL,
	"The TCP port at which this node's controller has last replied. Before any reply, this is the setting rpc_port."},
    {"controllers", GAUGE, "quorum.controllers", NULL,
	"The number of controllers in the cluster."},
    {"controllers_reachable", GAUGE, "quorum.reachable", NULL,
	"On the leader's node, the number of controllers that it reaches, including its own."},
    {"controllers_needed", GAUGE, "quorum.needed", NULL,
	"The number of controllers that make a majority."},
    {"vrrp_state_age_seconds", GAUGE, "vrrp.since_ms", NULL,
	"Time since keepalived's state last changed."},
    {"haproxy_up", GAUGE, "haproxy.answers", NULL,
	"1 if HAProxy responds on its stats socket."},
    {"haproxy_old_workers", GAUGE, "haproxy.old_workers", NULL,
	"HAProxy processes that still serve connections from before a reload."},
    {"ping_duration_seconds", SUMMARY, "counters.ping_ms_total", NULL,
	"How long this node's controller takes to answer the health check's requests."},
    {"users_served", GAUGE, "service.served", NULL,
	"1 if the nodes' test requests through the virtual IP pass. The metric is absent while that is unknown."},
    {"service_disputed", GAUGE, "service.disputed", NULL,
	"1 if only some of the nodes' tests of the virtual IP pass."},
    {"outages", GAUGE, "outages", EACH_PERIOD,
	"The number of outages in the last hour, day, week or month, including an outage in progress."},
    {"outage_seconds", GAUGE, "outage_ms", EACH_PERIOD,
	"The total length of the outages in the period."},
    {"recorded_seconds", GAUGE, "recorded_ms", EACH_PERIOD,
	"The part of the period for which it is known whether users were served."},
    {"vip_held", GAUGE, "here", EACH("vips", {"vip", "address"}),
	"1 if this node has the virtual IP."},
    {"takes_users", GAUGE, "takes_users", NULL,
	"With the setting vip = none, 1 if this node passes the health check of your load balancer."},
    {"peer_reachable", GAUGE, "reachable", EACH("peers", {"peer", "name"}),
	"On the leader's node, 1 if the controller of the node in the label peer has replied recently."},
    {"haproxy_server_up", GAUGE, "up", EACH_SERVER,
	"1 if HAProxy sends users to this server."},
    {"haproxy_server_drained", GAUGE, "drained", EACH_SERVER,
	"1 if an administrator has put this server into the state MAINT or DRAIN in HAProxy."},
    {"haproxy_server_state_age_seconds", GAUGE, "since_ms", EACH_SERVER,
	"Time since this server's state last changed."},
    {"haproxy_server_sessions", GAUGE, "sessions", EACH_SERVER,
	"HAProxy's current sessions to this server."},
    {"unit_running", GAUGE, "running", EACH("unit_list", {"unit", "name"}),
	"1 if the systemd unit is running."},
    {"unit_outdated", GAUGE, "outdated", EACH("unit_list", {"unit", "name"}),
	"1 if the unit runs an older program than is installed."},
    {"unit", INFO, "name",
	EACH("unit_list", {"unit", "name"}, {"version", "version"},
	    {"installed", "installed"}),
	"The running version and the installed version of the unit's program."},
    {"problems", GAUGE, "count", EACH("kinds", {"kind", "name"}),
	"The number of this node's problems of each kind."},
    {"notes", GAUGE, "note_count", NULL,
	"The number of this node's notes, which are messages that only inform and do not count as problems."},
    {"problem", INFO, "kind",
	EACH(
	    "causes", {"kind", "kind"}, {"severity", "severity"}, {"remedy", "remedy"}),
	"One series for each kind of problem that this node has, with the severity and the remedy of the first such problem."},
};

static void
append(json_t *all, const char *list, json_t *item)
{
	if (!member(all, list))
		json_object_set_new(all, list, json_array());
	json_array_append_new(member(all, list), item);
}

static void
append_state(json_t *all, const char *list, const char *path, const char *name)
{
	append(all, list,
	    json_pack("{s:s, s:b}", "name", name, "is", member_is(all, path, name)));
}

/* A copy of /status that also has as numbers and lists what it says in words. */
static json_t *
derive(const json_t *status)
{
	static const char *const vrrp_states[] = {WATCH_REPORT_STATES, NULL};
	json_t *all = json_deep_copy(status), *problems = member(all, "problems"),
	       *item;
	json_int_t drain_end = member_integer(status, "drain.until");
	const char *name;
	size_t i;

	member_set_bool(all, "has_data", view_has_data(status));
	member_set_integer(
	    all, "note_count", (json_int_t)json_array_size(member(all, "notes")));
	member_set_bool(all, "drained", drain_end);
	if (drain_end)
		member_set_integer(all, "drain_end_ms", drain_end * 1000);
	if (member(status, "certificate"))
		member_set_integer(all, "certificate_end_ms",
		    member_integer(status, "certificate.not_after") * 1000);
	for (enum role role = 0; role <= ROLE_LEADER; role++)
		append_state(all, "role_set", "role", role_name(role));
	for (enum reason reason = 0; reason < REASONS; reason++)
		append_state(all, "reason_set", "reason", reason_name(reason));
	for (i = 0; vrrp_states[i]; i++)
		append_state(all, "vrrp_set", "vrrp.state", vrrp_states[i]);
	/* A follower does not query its peers. */
	if (!json_is_integer(member(all, "quorum.reachable")))
		json_object_del(all, "peers");
	json_array_foreach (member(all, "haproxy.servers"), i, item) {
		bool drained = member_is(item, "state", "drain") ||
			       member_is(item, "state", "maintenance");

		member_set_bool(item, "drained", drained);
		member_set_bool(item, "up", member_is(item, "state", "up"));
	}
	json_object_foreach (member(all, "units"), name, item) {
		member_set_string(item, "name", name);
		append(all, "unit_list", json_incref(item));
	}
	for (i = 0; (name = finding_kind(i)); i++)
		append(all, "kinds",
		    json_pack("{s:s, s:i}", "name", name, "count",
			(int)findings_count(problems, name)));
	json_array_foreach (problems, i, item)
		if (!findings_count(member(all, "causes"), member_string(item, "kind")))
			append(all, "causes", json_incref(item));
	return all;
}

/* OpenMetrics, "Escaping". */
static void
add_labels(struct text *body, const struct samples *samples, const json_t *item)
{
	for (size_t i = 0; samples->labels[i][0]; i++) {
		const char *at = member_text(item, samples->labels[i][1]);

		text_addf(body, "%c%s=\"", i ? ',' : '{', samples->labels[i][0]);
		for (; at && *at; at++)
			text_addf(body, "%s%c", strchr("\"\\\n", *at) ? "\\" : "",
			    *at == '\n' ? 'n' : *at);
		text_addf(body, "\"");
	}
	text_addf(body, "}");
}

static void
add_sample(struct text *body, const struct family *family, const json_t *item)
{
	const json_t *value = member(item, family->value);
	long long number =
	    json_is_integer(value) ? json_integer_value(value) : !json_is_false(value);

	if (!value || json_is_null(value))
		return;
	text_addf(body, "cmonha_%s%s", family->name, types[family->type].suffix);
	if (family->type == SUMMARY) /* the pings are the only one; no quantiles */
		text_addf(body, "_count %lld\ncmonha_%s_sum",
		    member_integer(item, "counters.pings"), family->name);
	if (family->samples)
		add_labels(body, family->samples, item);
	if (strstr(family->name, "_seconds"))
		text_addf(body, " %lld.%03lld\n", number / 1000, number % 1000);
	else
		text_addf(body, " %lld\n", number);
}

/* In the older format a family has the name of its samples, and no unit. */
static void
add_family(struct text *body, const struct family *family, const json_t *all, bool open)
{
	const char *list = family->samples ? family->samples->list : NULL;
	const char *name = family->name,
		   *suffix = open ? "" : types[family->type].suffix;
	AUTO(text) samples = {0};

	if (!list)
		add_sample(&samples, family, all);
	for (size_t i = 0; list && i < json_array_size(member(all, list)); i++)
		add_sample(&samples, family, json_array_get(member(all, list), i));
	if (!samples.data)
		return;
	text_addf(body, "# TYPE cmonha_%s%s %s\n", name, suffix,
	    open ? types[family->type].open : types[family->type].text);
	if (open && strstr(name, "_seconds"))
		text_addf(body, "# UNIT cmonha_%s seconds\n", name);
	text_addf(body, "# HELP cmonha_%s%s %s\n%s", name, suffix, family->help,
	    samples.data);
}

const char *
metrics_add(struct text *body, const json_t *status, enum metrics_format format)
{
	json_auto_t *all = derive(status);

	FOR_EACH_OF (family, families)
		add_family(body, family, all, format == METRICS_OPEN);
	if (format == METRICS_TEXT)
		return "text/plain; version=0.0.4; charset=utf-8";
	text_addf(body, "# EOF\n");
	return "application/openmetrics-text; version=1.0.0; charset=utf-8";
}
