/*
 * Points ClusterControl's web UI server at the leader port (leader.cfg), and back. Only
 * the URL of the controller is changed, the former one is kept in CCMGR_FORMER_FILE,
 * and nobody is logged out.
 */
#ifndef CMONHA_PROGRAMS_CCMGR_H
#define CMONHA_PROGRAMS_CCMGR_H

#include "cluster/cluster.h"
#include "programs/ccmgr_server.h"

/*
 * A line with the URL that was written, one with the URL before it, and a line "ID URL"
 * for each instance that had another one.
 */
#define CCMGR_FORMER_FILE STATE_DIRECTORY "/web-ui-controller"

/*
 * If the applied cluster file says `follow`, points it at the leader port; but if an
 * administrator has pointed it elsewhere since, only `by_request`. In any case notes in
 * WEB_UI_FILE what the check must know. Whatever keeps it from following is noted
 * there, and is no error: users are then sent to the leader's own UI.
 */
void ccmgr_update(const struct machine *machine, bool by_request);

/*
 * Points every instance that has the leader port back, and removes both notes. 0; or -1
 * after a message that says what to type, and then CCMGR_FORMER_FILE stays.
 */
int ccmgr_restore(const struct machine *machine);

#endif
