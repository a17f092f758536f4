/*
 * Keeps users away from a backend that this node's HAProxy cannot reach, although its
 * health check passes. The backends are the web UIs of ClusterControl, one on each
 * node.
 *
 * HAProxy checks a node at port 9201, but sends users to its port 443. If a firewall
 * closes only port 443 between two nodes, the server stays UP, and its users get
 * errors. The watcher, the daemon that this module belongs to, finds that out by test
 * connections (prober.h). This module then enters the node into a stick table of
 * HAProxy, and a rule of the health check fails for every node in that table. An entry
 * expires after 5 s unless it is renewed, so nothing stays excluded when the watcher
 * dies.
 *
 * For example, from 0 s the firewall of cc3 drops cc1's connections to port 443. cc1's
 * next round of tests begins within 9 s, and fails 4 s later. One more round follows at
 * once, and fails too. cc1 now excludes cc3, and its users move to the web UI of cc2.
 * They could not if cc2 were down, and then cc3 would not be excluded.
 *
 * An exclusion closes the users' connections, and can cost them their login. That would
 * be wrong where a connection limit refuses some connections while others work. So the
 * module also looks at HAProxy's counters and at the kernel's sockets:
 *
 *  - If only the tests fail, and users are served, nothing changes.
 *  - If new connections fail, but the open ones work, the web UI is "avoided". It stays
 *    UP and keeps those connections, and other entries of the table send the new
 *    connections to a substitute.
 *  - Otherwise the web UI is excluded.
 */
#ifndef CMONHA_PROBES_EXCLUSION_H
#define CMONHA_PROBES_EXCLUSION_H

#include "probes/prober.h"

/*
 * Call this once a second, with HAProxy's "show stat" in `report`. It appends the
 * commands for HAProxy's runtime API to `commands`, each after a semicolon.
 */
void
exclusion_tick(struct prober *prober, const struct text *report, struct text *commands);

#endif
