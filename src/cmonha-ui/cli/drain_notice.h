/*
 * Writes the notices that `cmonha-ui drain` prints. That command moves the users off a
 * node before its maintenance, and the node is then called "drained". The notices say
 * what stopping the node will mean for users, and which other nodes are drained too.
 *
 * Stopping a node also stops its two parts of ClusterControl. Its web server, the "web
 * UI", keeps the sessions of the users who are logged in there. Its "controller" is the
 * daemon cmon. The controllers elect a leader by majority, and only the leader serves
 * data, so stopping too many of them ends the service.
 *
 * The module does no I/O. In both functions, `self` is the node that is being drained.
 * `answers` has the status that each node has reported at /status, in the order of
 * cluster->nodes. Both append whole lines to `lines`.
 */
#ifndef CMONHA_CLI_DRAIN_NOTICE_H
#define CMONHA_CLI_DRAIN_NOTICE_H

#include "overview/query.h"

/*
 * Says whether users will have to log in again, and whether any controller is left to
 * serve them. The answers must be from before the virtual IP has moved, because only
 * the HAProxy that has had that address knows who uses which web UI.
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
