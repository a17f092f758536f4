/*
 * Writes the notices that the command `drain` prints about the coming maintenance: what
 * stopping this node will mean for users, and which other nodes are drained too. The
 * module does no I/O. It uses only `answers`, which has each node's /status, and
 * appends whole lines to `lines`.
 */
#ifndef CMONHA_CLI_DRAIN_NOTICE_H
#define CMONHA_CLI_DRAIN_NOTICE_H

#include "overview/query.h"

/*
 * Says whether users will have to log in again, and whether any controller is left to
 * serve them. The answers must be from before the virtual IP has moved, because only
 * the active HAProxy knows who uses which web UI.
 */
void drain_notice_users(const struct cluster *cluster, const struct node *self,
    const struct answer answers[static NODES_MAX], struct text *lines);

/*
 * Lists the other drained nodes, and warns if stopping all drained nodes would lose the
 * majority of the controllers. `self` counts as drained, whatever it has answered.
 */
void drain_notice_others(const struct cluster *cluster, const struct node *self,
    const struct answer answers[static NODES_MAX], struct text *lines);

#endif
