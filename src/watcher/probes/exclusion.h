/*
 * Keeps users from a web UI that this proxy cannot reach although its check calls it
 * healthy, for as long as another one is UP and usable. The watcher enters the node
 * into a table of HAProxy, which fails its health checks. The entry expires within
 * seconds unless it is renewed, so nothing stays excluded when the watcher dies.
 *
 * An exclusion closes connections, which may work under a connection limit. So a web UI
 * that turns only the probes away is kept. One that turns only new connections away is
 * *avoided*: it stays UP, and other entries of the table send these to a substitute.
 */
#ifndef CMONHA_PROBES_EXCLUSION_H
#define CMONHA_PROBES_EXCLUSION_H

#include "probes/prober.h"

/*
 * Call this once a second. It appends the commands for HAProxy, each after a semicolon.
 */
void
exclusion_tick(struct prober *prober, const struct text *report, struct text *commands);

#endif
