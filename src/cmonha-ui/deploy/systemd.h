/*
 * Controls the units that run the plan, through systemctl(1). xinetd.service is shared
 * with others: it is started if it does not run, reloaded after a change, and never
 * stopped; programs/xinetd.h enables it. The other units are cmonha-ui's.
 */
#ifndef CMONHA_DEPLOY_SYSTEMD_H
#define CMONHA_DEPLOY_SYSTEMD_H

#include <stdbool.h>

#include "cluster/services.h"
#include "deploy/machine.h"

/* Each returns false if the unit's state cannot be determined. */
bool systemd_is_active(enum service service);
bool systemd_unit_is_active(const char *unit);
bool systemd_has_failed_within(const char *unit, int seconds);
bool systemd_is_inactive(enum service service);

/*
 * Returns whether the service is inactive and not about to restart by itself, as it
 * would after a crash.
 */
bool systemd_is_stopped(enum service service);

/*
 * Returns whether somebody has stopped the service or is stopping it. A failed unit
 * does not count.
 */
bool systemd_is_withdrawn(enum service service);

/*
 * Returns whether a stop or a restart of the service is queued or under way, and false
 * if systemd does not answer within the time limit.
 */
bool systemd_is_ending(enum service service, int milliseconds);

/* Whether systemd starts a unit at boot. A masked unit cannot be started at all. */
enum systemd_state {
	SYSTEMD_ENABLED, /* includes static units, and units unknown to systemd */
	SYSTEMD_DISABLED,
	SYSTEMD_MASKED,
};
enum systemd_state systemd_state(enum service service);

/*
 * Each returns the unit's main process ID, or 0 if it is not running or the ID is
 * unknown.
 */
int systemd_main_pid(enum service service);
int systemd_unit_pid(const char *unit);

/*
 * Returns the value that "systemctl show" prints, or "" if that fails. The caller frees
 * it.
 */
char *systemd_property(const char *unit, const char *name);

/*
 * Returns whether systemd is starting, stopping or reloading the unit, or is about to.
 */
bool systemd_has_job(const char *unit);

/*
 * How the functions of this module treat the jobs that they give systemd. By default
 * they wait until the job is done. A program that runs at a unit's start or stop would
 * then wait for ever for units that are ordered with that unit, so it chooses
 * JOBS_QUEUED (no wait) or JOBS_UNORDERED (the order is ignored). With JOBS_YIELDING a
 * call fails rather than cancel a stop that somebody else has requested.
 */
enum systemd_jobs { JOBS_AWAITED, JOBS_YIELDING, JOBS_QUEUED, JOBS_UNORDERED };
void systemd_set_jobs(enum systemd_jobs how);

/*
 * systemd reloads all units of the host whenever one is enabled or disabled, which can
 * take seconds. Between systemd_begin_batch() and systemd_end_batch() it does so once,
 * at the end. The links on the disk decide the next boot, so a failure of that reload
 * is only reported.
 */
void systemd_begin_batch(void);
void systemd_end_batch(void);

/*
 * Functions below that return an int return 0, or -1 after logging systemctl's output.
 */

/* Runs "systemctl daemon-reload". */
int systemd_reload_units(void);

/*
 * Makes the unit start, or not start, when the machine boots, whether or not systemd is
 * running. This is meant for images and chroots. A unit that is not installed there,
 * and xinetd, are left alone.
 */
int systemd_set_enabled_offline(
    const struct machine *machine, enum service service, bool enabled);

/* Enables or disables the unit on a machine where systemd runs. */
int systemd_set_enabled(enum service service, bool enabled);

/* Starts the service and, unless it is xinetd, enables it at boot. */
int systemd_start(enum service service);

/*
 * Makes the service read its changed files with the least disruption. Starts it if it
 * is known to be inactive, since the start of an active one would change nothing. A
 * socket is bound again, after the service that it has started was stopped, since
 * systemd starts no socket of an active service. Without `may_start` a unit that was
 * stopped stays so.
 */
int systemd_reload(enum service service, bool may_start);

/* Reloads the service if it is running, and never starts it. */
int systemd_reload_running(enum service service);

/* Stops and starts the service, whatever state systemd believes it to be in. */
int systemd_revive(enum service service);

/* Restarts the service, unless it is stopped. */
int systemd_restart(enum service service);

/*
 * Restarts the service that a socket has started, with its changed unit file.
 * Connections wait on the socket meanwhile. Without `may_start` a stopped socket stays
 * so.
 */
int systemd_replace(enum service service, bool may_start);

/*
 * Stops and disables a unit of cmonha-ui. xinetd is only reloaded, unless it is known
 * to be inactive, so that it no longer serves a file that was removed.
 */
int systemd_stop_or_reload(enum service service);

/*
 * Stops a unit that is not in the table of services, such as cmonha-ui.target, by which
 * an administrator starts and stops the services. An active unit would outlive its
 * file.
 */
void systemd_stop_unit(const char *unit);
/* Each tries to start a unit without enabling it; only the first waits. */
void systemd_start_unit(const char *unit);
void systemd_queue_unit(const char *unit);
/* Reloads the unit if it is active, and does not wait. */
void systemd_queue_reload(const char *unit);

/*
 * Returns the names of this package's failed units, each followed by a space. The
 * caller frees the string. NULL means that they are unknown.
 */
char *systemd_list_failed(void);
void systemd_forget_failure(const char *unit);

#endif
