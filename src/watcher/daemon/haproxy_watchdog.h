/*
 * Decides when to restart one of the node's two HAProxy instances: the users' proxy, or
 * the leader port.
 *
 * systemd restarts a HAProxy that has exited, but not one that hangs, or whose socket
 * file somebody has deleted. Such a node soon loses the virtual IP
 * (failover/fitness.h), but it would stay useless until an administrator noticed.
 *
 * For example, cc1's HAProxy hangs at 0 s, and cc2 has the virtual IP at 3 s. At 30 s
 * HAProxy has still not responded on any socket, so this module requests a restart. A
 * restart may not help, so the next request waits a minute, and that pause doubles up
 * to 32 minutes.
 *
 * The watcher must not block, so it only leaves the request in a file
 * (host/restart_request.h), and inspect/haproxy_restart.c carries it out. There is no
 * restart during an apply, if "haproxy -c" rejects the configuration, or if the
 * administrator has stopped the unit.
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
