/*
 * Turns the changes in what the watcher knows into events for host/event_log.h: who
 * leads, which nodes answer, and whether this one has the virtual IP. Events only
 * explain outages; witness/ measures them.
 */
#ifndef CMONHA_WATCH_RECORDER_H
#define CMONHA_WATCH_RECORDER_H

#include "plan/applied.h"
#include "watch/report.h"

struct recorder {
	/* What was recorded last: {leader, is_active, lost: {NAME: true}, names:
	 * {ADDRESS: NAME}}. */
	json_t *known;
	bool is_changed; /* since it was saved for the next watcher */
	bool has_begun, has_joined;
};

/* Continues where the watcher before has stopped, also one before a reboot. */
void recorder_open(struct recorder *recorder);

/* To be called after every event. */
void recorder_run(struct recorder *recorder, const struct watched *now,
    const struct applied *applied, bool is_active);

#endif
