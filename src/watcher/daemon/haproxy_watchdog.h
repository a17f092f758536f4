/*
 * Decides when to restart one of the two HAProxys: when it has not responded on any
 * socket for a long time, or has lost a socket's file. A restart may not help, so the
 * pauses between restarts grow. This module only makes the request of
 * host/restart_request.h, and never blocks.
 *
 * The virtual IP is handed over first. There is no restart during an apply, if "haproxy
 * -c" rejects the configuration, or if the administrator has stopped the unit.
 */
#ifndef CMONHA_DAEMON_HAPROXY_WATCHDOG_H
#define CMONHA_DAEMON_HAPROXY_WATCHDOG_H

#include <jansson.h>
#include <time.h>

#include "base/clock.h"
#include "cluster/services.h"
#include "haproxy/bound_sockets.h"

#define HAPROXY_HUNG_MS        30000
#define HAPROXY_LOST_MS        3000 /* a reload replaces the files of its sockets */
#define HAPROXY_FIRST_PAUSE_MS 60000

/* All but the first three members are zeroed at first. */
struct haproxy_watchdog {
	const char *root, *file;
	enum service service;
	struct bound_sockets sockets;
	pid_t master;
	int silent_ms, lost_ms; /* how long HAProxy has been in each state */
	int pause_ms;  /* the pause after the last request; 0: no recent request */
	int waited_ms; /* the time since the last request */
	bool is_requested;
	char why[160];
	time_t restarted; /* 0: no recent restart */
};

/*
 * Call this about once a second, with the time since the last call. It returns whether
 * a restart request is waiting for the inspection.
 */
bool haproxy_watchdog_tick(
    struct haproxy_watchdog *watchdog, bool is_silent, int milliseconds);

/*
 * Adds a note about a recent restart, which may have cleared its finding before anybody
 * saw it.
 */
void haproxy_watchdog_add_note(const struct haproxy_watchdog *watchdog, json_t *notes);

#endif
