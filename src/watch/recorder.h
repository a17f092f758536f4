/*
 * Turns the changes in what the watcher knows into events for host/event_log.h: who
 * leads, which nodes answer, whether this one has the virtual IP, and outages.
 */
#ifndef CMONHA_WATCH_RECORDER_H
#define CMONHA_WATCH_RECORDER_H

#include "plan/applied.h"
#include "watch/outage.h"
#include "watch/report.h"

struct recorder {
	/* What was recorded last: {leader, is_active, lost: {NAME: true}}. */
	json_t *known;
	bool is_changed; /* since it was saved for the next watcher */
	bool has_begun;
	struct outage outage;
	int64_t
	    serving_since; /* as the active node, by the wall clock; 0: it does not */
	/* The last outage that has ended while another node was active; or NULL. */
	json_t *witnessed;
	clock_ms_t next_note; /* that users are served */
};

/* Continues where the watcher before has stopped, also one before a reboot. */
void recorder_open(struct recorder *recorder);

/* To be called after every event. */
void recorder_run(struct recorder *recorder, const struct watched *now,
    const struct applied *applied, bool is_active);

#endif
