/*
 * When one of the two HAProxys is to be restarted: it has long answered on no socket,
 * or has lost the file of one. A restart may not help, so the pauses between two grow.
 * This only makes the request of host/restart_request.h, and never waits.
 */
#ifndef CMONHA_WATCH_HAPROXY_CARE_H
#define CMONHA_WATCH_HAPROXY_CARE_H

#include <jansson.h>
#include <time.h>

#include "base/clock.h"
#include "cluster/services.h"
#include "haproxy/bound_sockets.h"

#define HAPROXY_HUNG_MS        30000
#define HAPROXY_LOST_MS        3000 /* a reload replaces the files of its sockets */
#define HAPROXY_FIRST_PAUSE_MS 60000

/* All but the first three members are zeroed at first. */
struct haproxy_care {
	const char *root, *file;
	enum service service;
	struct bound_sockets sockets;
	pid_t master;
	int silent_ms, lost_ms; /* for how long it has been in that state */
	int pause_ms;  /* that follows the last request; 0: that is forgotten */
	int waited_ms; /* since then */
	bool is_requested;
	char why[160];
	time_t restarted; /* 0: not lately */
};

/*
 * About once a second, with the time since the last call. Returns whether a request
 * waits for the inspection.
 */
bool haproxy_care_tick(struct haproxy_care *care, bool is_silent, int milliseconds);

/* A restart ends its finding, perhaps before anybody has seen that. */
void haproxy_care_add_note(const struct haproxy_care *care, json_t *notes);

#endif
