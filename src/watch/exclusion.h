/*
 * Keeps users from a web UI that this proxy cannot reach although its check calls it
 * healthy, for as long as another one is UP and usable. The watcher enters the node
 * into a table of HAProxy, which fails its health checks. The entry expires within
 * seconds unless it is renewed, so nothing stays excluded when the watcher dies.
 */
#ifndef CMONHA_WATCH_EXCLUSION_H
#define CMONHA_WATCH_EXCLUSION_H

#include "watch/ways.h"

/*
 * Call this once a second. It appends the commands for HAProxy, each after a semicolon.
 */
void
exclusion_tick(struct ways *ways, const struct text *report, struct text *commands);

#endif
