/*
 * Keeps users away from a backend that this node's HAProxy cannot reach, although its
 * health check passes. The backends are the web UIs of ClusterControl, one on each
 * node.
 *
 * HAProxy checks a node by asking our daemon cmonhachk at port 9201, but sends users to
 * the node's port 443. If a firewall closes only port 443 between two nodes, the server
 * stays UP, and its users get errors. HAProxy could connect to port 443 in each check
 * too. But four connections a second from each node would fill the web UI's log, and
 * would exceed a firewall's rate limit. So the watcher, the daemon that this module
 * belongs to, makes one test connection every 9 s (prober.h).
 *
 * When two rounds of tests have failed in a row, this module "excludes" the web UI: it
 * enters the key NODE:PORT into a stick table of HAProxy. An `http-check` rule of
 * haproxy.cfg fails for a server whose key is in that table, so the server goes DOWN. A
 * web UI is excluded only while another one is UP and passes its tests. The exclusion
 * ends when a test passes again. An entry expires after 5 s unless it is renewed, so
 * nothing stays excluded when the watcher dies.
 *
 * For example, from 0 s the firewall of cc3 drops cc1's connections to port 443. cc1's
 * next round begins within 9 s, and fails after 4 s. A second round follows at once,
 * and fails too. cc1 now excludes cc3, and its users move to the web UI of cc2.
 *
 * An exclusion closes the users' connections, and can cost them their login. That would
 * be wrong where a connection limit refuses some connections while others work. So the
 * module also looks at what happens to users. HAProxy's counters show whether it has
 * sessions there, and whether it has had to retry a connection. The kernel's sockets
 * show whether open connections are being retransmitted.
 *
 *  - If only the tests fail, and users are served, nothing changes.
 *  - If new connections fail, but the open ones work, the web UI is "avoided". It stays
 *    UP and keeps the open connections. Two entries with other keys make a `use-server`
 *    rule send the new connections to the first web UI that works.
 *  - If users fail altogether, or there are none, the web UI is excluded.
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
