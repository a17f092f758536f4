/*
 * Reads what the watcher of this node last wrote about keepalived and HAProxy, whose
 * sockets only root may use: see daemon/report.h. It never queries a service.
 */
#ifndef CMONHA_HOST_WATCH_REPORT_H
#define CMONHA_HOST_WATCH_REPORT_H

#include <jansson.h>

#include "base/paths.h"

#define WATCH_REPORT_FILE    RUNTIME_DIRECTORY "/watch.json"
#define WATCH_REPORT_VERSION 2
/* These are keepalived's states, in the order of enum vrrp_state. */
#define WATCH_REPORT_STATES "unknown", "master", "backup", "fault", "stopped"
/*
 * The report expires after this many seconds. The watcher writes it each second, even
 * if nothing has changed.
 */
#define WATCH_REPORT_LIFE 10

/*
 * Returns members of /status from the file below the directory `root`, for
 * json_decref():
 *
 *	watch     "current", "absent" or "stale": too old
 *	vrrp      {state, since, since_ms}
 *	haproxy   {answers, version, old_workers,
 *	          servers: [{backend, name, state, since_ms, sessions, recent,
 *	          reason}]}
 *	leader    {name, since, before}, see daemon/leadership.h; may be absent
 *	installed {haproxy, keepalived}: their versions
 *	problems  of cluster/finding.h
 *	notes     the same; may be absent
 *	has_defect  the proxy has a defect that a measurement may miss; may be absent
 *	is_unvisited  has_seen_no_syn of probes/syn_monitor.h, for the next watcher;
 *	          may be absent
 *	pid       of the watcher; 0: there is no report
 *	pids      {unit: PID} of the running services with a PID file; may be absent
 *
 * Unless the report is current, the state is "unknown", and the rest is null or empty.
 */
json_t *watch_report_read(const char *root);

#endif
