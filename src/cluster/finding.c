#include "cluster/finding.h"

#include <stdarg.h>
#include <sysexits.h>

#include "base/log.h"
#include "base/member.h"
#include "cluster/services.h"

#define APPLY     "run \"cmonha-ui apply\""
#define APPLY_ALL "run \"cmonha-ui apply --cluster\""
#define RENEW     "renew the file that \"certificate\" in section [ui] names"
#define START     "run \"systemctl start " UNIT_TARGET "\""

/* Shown in this order; of those that follow from another one only the cause is shown.
 */
static const struct row {
	const char *kind;
	enum severity severity;
	const char *remedy;  /* what to do, if the sentence does not say it */
	const char *follows; /* from findings of these kinds */
	bool served;         /* by cmonhachk, at /status and /metrics */
} rows[] = {
    /* Of the cluster: overview/judgement.h. */
    {"two-leaders", SEVERITY_CRITICAL, "if this persists, restart cmon on one of them",
	"", false},
    {"no-data", SEVERITY_CRITICAL,
	"if this lasts longer than an election, run \"cmonhachk\" on the controllers",
	"two-leaders", false},
    {"vip", SEVERITY_CRITICAL, "see \"journalctl -u cmonha-ui-keepalived\"", "", false},
    {"not-served", SEVERITY_CRITICAL,
	"run \"cmonha-ui verify\" on a node that does not have the virtual IP",
	"no-page vip", false},
    {"wrong-server", SEVERITY_CRITICAL, "if this persists, reload cmonha-ui-haproxy",
	"two-leaders", false},
    {"files-differ", SEVERITY_WARNING, APPLY_ALL " on the node with the right file", "",
	false},
    {"versions-differ", SEVERITY_WARNING, "upgrade the older nodes", "", false},
    {"node-differs", SEVERITY_OK, APPLY_ALL " on the node with the right files", "",
	false},
    /* What a node reports, or that it does not answer. */
    {"node", SEVERITY_WARNING, NULL, "", false},
    /* Of all web UIs together, which have no metrics. */
    {"registration", SEVERITY_WARNING, "run \"ccmgradm adduser\" there", "", false},
    {"cannot-follow", SEVERITY_OK, NULL, "", false},
    /* Of "cmonha-ui verify": verify/verification.h. */
    {"no-page", SEVERITY_CRITICAL,
	"open that port on the proxies, and see \"cmonha-ui status\" there",
	"no-data two-leaders vip", false},
    {"redirect", SEVERITY_CRITICAL,
	"forward to the port that it names, or correct the web server", "", false},
    {"browser-port", SEVERITY_CRITICAL, "use another port in forward, such as 8081", "",
	false},
    {"no-service", SEVERITY_WARNING,
	"open that port on the proxies, and see \"cmonha-ui status\" there",
	"no-data two-leaders vip", false},
    {"blocked", SEVERITY_WARNING, "open it in the firewall", "", false},
    {"router-id", SEVERITY_WARNING, "choose another virtual_router_id", "", false},
    {"certificate", SEVERITY_WARNING,
	"run \"cmonha-ui apply --cluster\" on the node with the right one", "", false},
    {"clock", SEVERITY_WARNING, "run \"timedatectl set-ntp true\" on both", "", false},
    {"s9s-differs", SEVERITY_WARNING,
	"unless the leader has just changed, set source = s9s in section [check]", "",
	false},
    {"selinux", SEVERITY_WARNING, NULL, "", false},
    {"unfinished", SEVERITY_OK, NULL, "", false},
    {"own-certificates", SEVERITY_OK,
	"set certificate in [ui], so that all nodes present the same one", "", false},
    {"certificate-name", SEVERITY_OK, NULL, "", false},
    {"s9s-account", SEVERITY_OK, "see \"An account for s9s\" in cmonha-ui(7)", "",
	false},
    {"firewall", SEVERITY_OK, NULL, "", false},
    {"untried", SEVERITY_OK, NULL, "", false},
    /* Of a node. The first is an error of problems.h: it keeps apply from it. */
    {"setting", SEVERITY_WARNING, NULL, "", true},
    {"never-applied", SEVERITY_WARNING, "if it is to serve, " APPLY, "", true},
    {"other-node", SEVERITY_WARNING, APPLY, "", true},
    {"interrupted", SEVERITY_WARNING, NULL, "", false},
    {"files", SEVERITY_WARNING, APPLY " (\"cmonha-ui diff\" shows what differs)",
	"never-applied not-applied interrupted other-node", false},
    {"check", SEVERITY_WARNING, "see \"journalctl -t cmonhachk -t xinetd\"",
	"never-applied unit", false},
    {"not-applied", SEVERITY_WARNING,
	APPLY_ALL ", or without ssh \"cmonha-ui apply\" on each node", "never-applied",
	true},
    {"configuration", SEVERITY_WARNING, NULL, "never-applied not-applied files", true},
    {"unit", SEVERITY_WARNING, START, "never-applied", true},
    {"full", SEVERITY_WARNING, "delete files there, or enlarge the file system", "",
	true},
    {"watch-stale", SEVERITY_WARNING, START, "never-applied unit full", true},
    {"foreign-holder", SEVERITY_CRITICAL,
	"remove it there (\"ip address delete\"), or choose another virtual IP", "",
	true},
    {"unlisted-holder", SEVERITY_CRITICAL,
	"apply the same cluster file on all nodes, or run \"cmonha-ui remove\" there",
	"", true},
    {"two-holders", SEVERITY_CRITICAL,
	"if this persists, run \"systemctl restart cmonha-ui.target\" there", "", true},
    {"unheard-holder", SEVERITY_WARNING,
	"apply the same cluster file on all nodes, and allow IP protocol 112", "",
	true},
    {"watch", SEVERITY_WARNING, NULL, "never-applied unit", true},
    /* Critical where it keeps the users of the virtual IP from working. */
    {"way", SEVERITY_WARNING, NULL, "never-applied", true},
    {"impaired", SEVERITY_WARNING, NULL, "never-applied unit", true},
    {"loopback", SEVERITY_WARNING,
	"add the node's address to RPC_BIND_ADDRESSES in /etc/default/cmon", "", true},
    {"controller", SEVERITY_WARNING, NULL, "never-applied", true},
    {"mode-assumed", SEVERITY_WARNING,
	"make s9s work, or for a pool set source = rpc in section [check]", "", true},
    {"not-following", SEVERITY_WARNING, APPLY, "never-applied", true},
    {"cut-off", SEVERITY_WARNING,
	"open rpc_port and the check's port between the controllers, and see \"journalctl -u cmonha-ui-leader\"",
	"no-data two-leaders blocked unit way foreign-listener", true},
    {"forward", SEVERITY_WARNING,
	"start the server of that port (for the web UI: \"systemctl start cmon-proxy\")",
	"", true},
    {"closed", SEVERITY_WARNING, NULL, "", true},
    {"redirection", SEVERITY_WARNING, "run \"systemctl reload " UNIT_ADDRESS "\"",
	"unit way", true},
    {"failed-unit", SEVERITY_WARNING, NULL, "never-applied", true},
    {"certificate-expired", SEVERITY_CRITICAL, RENEW, "", true},
    {"certificate-early", SEVERITY_CRITICAL,
	"correct the clock, or install another certificate", "", true},
    {"certificate-expiring", SEVERITY_WARNING, RENEW, "", true},
    {"certificate-chain", SEVERITY_WARNING, NULL, "", true},
    {"certificate-renewal", SEVERITY_WARNING,
	"correct that, or run \"cmonha-ui apply\" to install the file regardless", "",
	true},
    {"wrong-pin", SEVERITY_WARNING, NULL, "", true},
    {"foreign-listener", SEVERITY_WARNING,
	"stop it, or add its user if it is the right program", "", true},
    {"port", SEVERITY_WARNING, NULL, "", true},
    {"refused", SEVERITY_WARNING, "apply the same cluster file there", "files-differ",
	true},
    {"unchecked", SEVERITY_WARNING, NULL, "", true},
    {"drained", SEVERITY_WARNING, NULL, "", true},
    {"outdated", SEVERITY_WARNING, NULL, "never-applied", true},
    /* An administrator may want it so. The first is a warning of problems.h. */
    {"advice", SEVERITY_OK, NULL, "", false},
    {"slow", SEVERITY_OK, NULL, "", true},
    {"refusals", SEVERITY_OK, NULL, "", true},
    {"restarted", SEVERITY_OK, "see \"journalctl -u cmonha-ui-login\"", "", true},
    {"restart-pending", SEVERITY_OK, NULL, "", true},
    {"disabled", SEVERITY_OK, NULL, "never-applied", true},
};
#define ROWS COUNT_OF(rows)

const char *
severity_name(enum severity severity)
{
	static const char *const names[] = {"ok", "warning", "critical"};

	return names[severity];
}

/* ROWS if there is none: a later version's. */
static size_t
find_row(const char *kind)
{
	size_t row = 0;

	while (row < ROWS && !streq(rows[row].kind, kind))
		row++;
	return row;
}

json_t *
finding_add(
    json_t *findings, const char *kind, const char *remedy, const char *format, ...)
{
	size_t row = find_row(kind);
	AUTO(text) text = {0};
	va_list arguments;
	json_t *finding;

	if (row == ROWS)
		log_fatal(EX_SOFTWARE, "findings have no kind %s", kind);
	va_start(arguments, format);
	text_vaddf(&text, format, arguments);
	va_end(arguments);
	/* What a program or a web server on this host is called may be in it. */
	text_make_printable(text.data);
	finding = json_pack("{s:s, s:s, s:s, s:s*}", "kind", kind, "severity",
	    severity_name(rows[row].severity), "text", text.data, "remedy",
	    remedy ? remedy : rows[row].remedy);
	json_array_append_new(findings, finding);
	return finding;
}

size_t
findings_count(const json_t *findings, const char *kind)
{
	size_t count = 0;

	for (size_t i = 0; i < json_array_size(findings); i++)
		count += member_is(json_array_get(findings, i), "kind", kind);
	return count;
}

bool
findings_explain(const json_t *findings, const json_t *finding)
{
	size_t row = find_row(member_string(finding, "kind"));

	FOR_EACH_WORD (cause, row < ROWS ? rows[row].follows : "", " ")
		if (findings_count(findings, cause))
			return true;
	return false;
}

void
findings_add_missing(json_t *findings, const json_t *others)
{
	json_auto_t *own = json_copy(findings);

	FOR_EACH_ITEM (finding, others)
		if (json_is_string(member(finding, "text")) &&
		    !findings_count(own, member_string(finding, "kind")))
			json_array_append(findings, finding);
}

/* The worst first, and among these in the order of the rows. */
static size_t
rank(const json_t *finding)
{
	return (SEVERITY_CRITICAL - finding_severity(finding)) * (ROWS + 1) +
	       find_row(member_string(finding, "kind"));
}

void
findings_settle(json_t *findings)
{
	json_auto_t *all = json_copy(findings);

	json_array_clear(findings);
	FOR_EACH_ITEM (finding, all) {
		size_t place = json_array_size(findings);

		while (
		    place && rank(json_array_get(findings, place - 1)) > rank(finding))
			place--;
		if (!findings_explain(all, finding))
			json_array_insert(findings, place, finding);
	}
}

enum severity
finding_severity(const json_t *finding)
{
	if (member_is(finding, "severity", severity_name(SEVERITY_CRITICAL)))
		return SEVERITY_CRITICAL;
	return member_is(finding, "severity", severity_name(SEVERITY_OK))
		   ? SEVERITY_OK
		   : SEVERITY_WARNING;
}

char *
finding_format(const json_t *finding)
{
	const char *remedy = member_text(finding, "remedy");

	return format_string("%s%s%s", member_string(finding, "text"),
	    remedy ? ": " : "", remedy ? remedy : "");
}

const char *
finding_kind(size_t index)
{
	for (size_t row = 0; row < ROWS; row++)
		if (rows[row].served && index-- == 0)
			return rows[row].kind;
	return NULL;
}
