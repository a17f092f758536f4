/*
 * Reports the parts of this node about which the watcher has long learned nothing.
 *
 * Every other problem rests on an observation, such as keepalived's FAULT state or a
 * silent HAProxy. Without the observation there is no problem to report, so a standby
 * that could not take over would look healthy. It is normal for a state to be unknown
 * while a service starts or reloads. So each state has a timer here, and becomes a
 * problem of the kind "unknown" after a minute.
 *
 * The same timers find two stopped helpers that no probe passes through: the history
 * service, and the relay's socket in a cluster without pins. They become problems of
 * the kind "helper", after a shorter time.
 *
 * An apply stops and starts services on purpose, so the timers pause while a command
 * holds the node's lock. That pause has a limit, because a command that hangs would
 * hide everything. Times count the watcher's ticks of one second, which stop while the
 * machine is frozen.
 */
#ifndef CMONHA_DAEMON_BLIND_SPOTS_H
#define CMONHA_DAEMON_BLIND_SPOTS_H

#include <jansson.h>
#include <stdint.h>
#include <sys/types.h>

#include "cluster/services.h"

#define BLIND_SPOT_SECONDS        60
#define BLIND_SPOT_HELPER_SECONDS 15
#define BLIND_SPOT_LOCK_SECONDS   300 /* the longest pause for the lock */

enum blind_spot {
	BLIND_SPOT_VRRP_STATE,
	BLIND_SPOT_ADVERTS,
	BLIND_SPOT_HAPROXY,
	BLIND_SPOT_INSPECTION,
	BLIND_SPOT_HISTORY,
	BLIND_SPOT_RELAY,
	BLIND_SPOTS,
};

/* The input of one tick. */
struct blind_spot_facts {
	unsigned traits;  /* service_traits() of this node */
	bool has_address; /* the helpers rest on a host without the node's address */
	bool lacks_vrrp_state;   /* keepalived has reported no running instance */
	bool cannot_hear_vrrp;   /* the socket for advertisements could not be opened */
	bool cannot_ask_haproxy; /* HAProxy neither answers nor is known to hang */
	bool starts_inspection;  /* the watcher starts UNIT_INSPECT in this tick */
};

/* The state between ticks. It starts zeroed. */
struct blind_spots {
	int seconds[BLIND_SPOTS];       /* for which each has lasted */
	int pid_file_seconds[SERVICES]; /* since it last named the running process */
	int locked_seconds;             /* for which the lock has paused a timer */
	pid_t pids[SERVICES];           /* 0 if it is stopped, or has no PID file */
	uint64_t history_stamp, inspection_stamp;
	bool awaits_inspection; /* one was started, and none has ended since */
};

/* Call this once a second. All paths are below the directory `root`. */
void blind_spots_tick(
    struct blind_spots *spots, const char *root, const struct blind_spot_facts *facts);

/* Adds a problem for each timer that has run out. */
void blind_spots_add_findings(const struct blind_spots *spots, json_t *findings);

/* Returns a new object with the PID of each running service, by the unit's name. */
json_t *blind_spots_list_pids(const struct blind_spots *spots);

#endif
