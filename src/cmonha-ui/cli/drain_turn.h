/*
 * Decides which of several simultaneous drains goes next. A "drain" is a run of
 * `cmonha-ui drain`, which moves the users off its node before maintenance. Only one
 * drain in the cluster should act at a time, and that one has the "turn".
 *
 * A drain refuses if no other proxy (a node with HAProxy and keepalived) could take the
 * users. That test is not enough when drains start together, as they do from Ansible or
 * a nightly job: each node sees the others still healthy, and all leave service at
 * once. There is no lock across the nodes. Instead, a drain first publishes a claim to
 * the turn in its node's status, which our daemon cmonhachk serves at /status
 * (host/drain_intent.h). Only then does it read the status of the other nodes. So of
 * two drains that claim the turn together, at least one sees the other's claim, and
 * goes back to waiting. The waiting drains then go in the order of their nodes' names,
 * but the active node, which has the virtual IP, goes last. If a drain must refuse, it
 * is then the one that would have moved the users.
 *
 * For example, cc1 is active, and drains start on cc1, cc2 and cc3 at 10:00:00. A tenth
 * of a second later each sees the others' claims, and waits. No waiting node comes
 * before cc2, so cc2 claims the turn again and is drained. When that command has ended,
 * cc3 follows. Then cc1 finds no healthy proxy left, and refuses. The virtual IP has
 * never moved.
 *
 * Several drains on one node take turns too, in the order of their start. A drain with
 * --force waits for no other, but the others wait for it. This module does no I/O; the
 * loop is wait_for_turn() in drain.c.
 */
#ifndef CMONHA_CLI_DRAIN_TURN_H
#define CMONHA_CLI_DRAIN_TURN_H

#include "overview/query.h"

/*
 * Returns the node for whose drain this node, `self`, must wait, or NULL if there is
 * none. `answers` has each node's /status, in the order of cluster->nodes. A node that
 * does not answer is not waited for, which is safe because the drain does not count on
 * that node to take the users either.
 */
const struct node *drain_turn_find_ahead(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const struct node *self);

#endif
