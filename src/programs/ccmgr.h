/*
 * ClusterControl's web UI server on this machine (ccmgr, 2.x): pointed at the port on
 * loopback that leads to the leader's controller (leader.cfg), and back. Its file is
 * not cmonha-ui's: only the URL of the controller is changed, the former one is kept in
 * CCMGR_FORMER_FILE, and nobody is logged out.
 */
#ifndef CMONHA_PROGRAMS_CCMGR_H
#define CMONHA_PROGRAMS_CCMGR_H

#include "cluster/cluster.h"
#include "system/machine.h"

#define CCMGR_FILE "/usr/share/ccmgr/ccmgr.yaml"
/* The URL that was written, and the one before it: a line each. */
#define CCMGR_FORMER_FILE STATE_DIRECTORY "/web-ui-controller"

/*
 * Points it at the leader's controller; but if an administrator has pointed it
 * elsewhere since, only `by_request`. Notes in WEB_UI_FILE (probe/web_ui.h) what it
 * uses now, for the check. Whatever keeps it from that is reported, and no error: users
 * are then sent to the leader's UI.
 */
void ccmgr_follow(
    const struct machine *machine, const struct cluster *cluster, bool by_request);

/*
 * Points it back where ccmgr_follow() has changed it, and removes both notes. 0, or -1
 * after a message.
 */
int ccmgr_restore(const struct machine *machine);

#endif
