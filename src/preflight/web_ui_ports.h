/*
 * Whether the forwards lead to where ccmgr listens on this node, as its own files say.
 */
#ifndef CMONHA_PREFLIGHT_WEB_UI_PORTS_H
#define CMONHA_PREFLIGHT_WEB_UI_PORTS_H

#include "deploy/machine.h"

/*
 * Proxies cannot read the files of other nodes, so a mismatch is added to `problems` at
 * `place` with the line to write.
 */
void web_ui_check(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct place place, struct problems *problems);

#endif
