/* Decides when the watcher has root inspect this node. The functions are pure. */
#ifndef CMONHA_DAEMON_INSPECTION_TIMER_H
#define CMONHA_DAEMON_INSPECTION_TIMER_H

#include <stdbool.h>
#include <stdint.h>

/*
 * Call this once a second. `*seconds` counts the seconds since the last inspection, and
 * `silence` those for which this node's check has not responded. For `is_requested`,
 * see INSPECTION_DUE_FILE.
 */
bool inspection_is_due(int *seconds, int silence, bool is_requested);

/* The files of the certificate, as they were last seen. The structure starts zeroed. */
struct renewal_timer {
	uint64_t stamp;
	int unseen_seconds;
};

/*
 * Call this once a second with certificate_stamp(). It returns whether to request an
 * inspection, which loads a renewal. Files that the watcher's sandbox hides are
 * inspected periodically.
 */
bool renewal_is_due(struct renewal_timer *timer, uint64_t stamp);

#endif
