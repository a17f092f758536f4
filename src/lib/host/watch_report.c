#include "host/watch_report.h"

#include <time.h>

#include "base/file.h"
#include "base/member.h"

static json_t *
unknown(const char *why, json_int_t pid)
{
	return json_pack("{s:s, s:{s:s, s:n, s:n}, s:n, s:{s:n, s:n}, s:[], s:I}",
	    "watch", why, "vrrp", "state", "unknown", "since", "since_ms", "haproxy",
	    "installed", "haproxy", "keepalived", "problems", "pid", pid);
}

json_t *
watch_report_read(const char *root)
{
	json_auto_t *report = members_read(BELOW(root, WATCH_REPORT_FILE));
	json_t *vrrp = member(report, "vrrp");
	json_int_t since = member_integer(vrrp, "since");
	json_int_t pid = member_integer(report, "pid");
	json_int_t now = time(NULL);
	json_int_t age = now - member_integer(report, "updated");

	if (member_integer(report, "version") != WATCH_REPORT_VERSION)
		return unknown("absent", 0);
	/* The clock may have been set back a little. */
	if (age > WATCH_REPORT_LIFE || age < -WATCH_REPORT_LIFE)
		return unknown("stale", pid);
	member_set_string(report, "watch", "current");
	json_object_set_new(vrrp, "since_ms",
	    since && since <= now ? json_integer((now - since) * 1000) : json_null());
	json_object_del(report, "version");
	json_object_del(report, "updated");
	return json_incref(report);
}
