/*
 * Finds out whether the units of this package run on this node, and start at its boot.
 * This works without privileges, child processes, systemd's bus, or an assumption about
 * the slice or the version of the control groups that they are in: a node may be a
 * container.
 */
#ifndef CMONHA_HOST_UNITS_H
#define CMONHA_HOST_UNITS_H

#include <jansson.h>

#include "cluster/services.h"

/*
 * Returns the main process of a service, or 0 if it does not run. If its PID file names
 * no process or cannot be read, `last_pid` is tried instead, which may be 0. So the
 * result is never unknown: a keepalived that gives up at its start leaves an empty file
 * behind, and must count as stopped.
 */
pid_t unit_find_process(const char *root, enum service service, pid_t last_pid);

/*
 * Returns a new object of the units that this node should run, for json_decref():
 *
 *	{unit name: {running, enabled, outdated, version, installed}}
 *
 * running    unit_find_process() finds it, with the last PID from `report`; of the
 *            check, its port is open
 * enabled    it starts at boot
 * outdated   its program was replaced after the process was started, or HAProxy last
 *            reloaded; null if it does not run
 * version    of the running program
 * installed  version of the installed program
 *
 * The last two are null if not known, and for the watcher, which starts itself again
 * when its program is replaced. `report` comes from watch_report.h. `root` is the
 * directory that all paths are below. `check_unit` serves the check, and is NULL if the
 * caller is the check. Appends to `findings` what does not run, is not enabled, or is
 * outdated.
 */
json_t *
units_find(const char *root, const struct cluster *cluster, const struct node *self,
    const char *check_unit, const json_t *report, json_t *findings);

/*
 * Returns a sentence that names what was replaced since the unit started, and which
 * command to run. Returns NULL if the unit runs the installed code or is stopped. The
 * caller frees the sentence. `main_pid` identifies a process without a PID file, and is
 * 0 if unknown.
 */
char *unit_describe_outdated(const char *root, enum service service, pid_t main_pid);

/* Adds a finding for each outdated unit. Only root sees which libraries they use. */
void units_find_outdated(const char *root, json_t *findings);

/* Appends a note while keepalived waits for its restart: see pending_restart.h. */
void units_note_pending_restart(const char *root, json_t *notes);

/*
 * Returns whether the last watcher to report has exited, or must be restarted. This
 * needs root.
 */
bool units_watcher_is_outdated(const char *root);

/* Returns whether the host's own keepalived.service runs, which is not cmonha-ui's. */
#define HOST_KEEPALIVED_PID_FILE "/run/keepalived.pid"
bool unit_runs_host_keepalived(const char *root);

#endif
