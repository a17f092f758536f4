/* When the watcher has root inspect this node. Pure. */
#ifndef CMONHA_WATCH_INSPECTION_TIMER_H
#define CMONHA_WATCH_INSPECTION_TIMER_H

#include <stdbool.h>
#include <stdint.h>

/*
 * Called once a second; `*seconds` counts them since the last inspection. `silence`:
 * for how many this node's check has not answered. `is_requested`: see
 * INSPECTION_DUE_FILE.
 */
bool inspection_is_due(int *seconds, int silence, bool is_requested);

/* The files of the certificate, as they were last seen. It begins zeroed. */
struct renewal_timer {
	uint64_t stamp;
	int unseen_seconds;
};

/*
 * Called once a second with certificate_stamp(): whether to request an inspection,
 * which loads a renewal. Files that the watcher's sandbox hides are inspected
 * periodically.
 */
bool renewal_is_due(struct renewal_timer *timer, uint64_t stamp);

#endif
