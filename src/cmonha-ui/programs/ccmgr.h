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
 * This file has a line with the URL that was written, a line with the previous URL, and
 * a line "ID URL" for each instance whose previous URL was different.
 */
#define CCMGR_FORMER_FILE STATE_DIRECTORY "/web-ui-controller"

/*
 * Points ccmgr at the leader port if the applied cluster file says `follow`. If an
 * administrator has since pointed it elsewhere, that happens only with `by_request`. In
 * any case, WEB_UI_RECORD_FILE receives what the check must know, including any reason
 * why ccmgr cannot follow. Such a reason is not an error: users are then sent to the
 * leader's own UI.
 */
void ccmgr_update(const struct machine *machine, bool by_request);

/*
 * Returns whether ccmgr's file differs from the one that WEB_UI_RECORD_FILE describes,
 * or that is not known. It is false on a node without a controller.
 */
bool ccmgr_has_changed(const struct machine *machine);

/* Records whether CMON has moved, since it may be stopped when the URL is restored. */
void ccmgr_note_port(const struct machine *machine);

/*
 * Returns whether an administrator's apply of this cluster file would change a URL in
 * ccmgr's file. It writes nothing, and sends ccmgr no request.
 */
bool ccmgr_would_change(const struct machine *machine, const struct cluster *cluster,
    const struct node *self);

/*
 * Restores the URL of every instance that uses the leader port, and removes
 * CCMGR_FORMER_FILE and WEB_UI_RECORD_FILE. Returns 0, or -1 after logging an error
 * that says what to type; CCMGR_FORMER_FILE is then kept.
 */
int ccmgr_restore(const struct machine *machine);

enum ccmgr_outcome {
	CCMGR_RESTORED,
	CCMGR_DOUBTFUL, /* nothing is left to do, but ccmgr may still use the leader
			   port */
	CCMGR_FAILED,
};

/*
 * Does the same for a removal, which may have deleted the `applied` cluster file. Only
 * the last attempt tells the administrator what to type.
 */
enum ccmgr_outcome ccmgr_try_restore(
    const struct machine *machine, const struct cluster *applied, bool is_last);

#endif
