/* When the watcher has root inspect this node. Pure. */
#ifndef CMONHA_WATCH_INSPECTION_TIMER_H
#define CMONHA_WATCH_INSPECTION_TIMER_H

#include <stdbool.h>

/*
 * Called once a second; `*seconds` counts them since the last inspection. `silence`:
 * for how many this node's check has not answered. `is_requested`: see
 * INSPECTION_DUE_FILE.
 */
bool inspection_is_due(int *seconds, int silence, bool is_requested);

#endif
