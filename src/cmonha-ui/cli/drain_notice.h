/*
 * Writes the notices of `drain` about the coming maintenance: what stopping this node
 * means for users, and which other nodes are drained. The functions are pure, and use
 * only the nodes' answers.
 */
#ifndef CMONHA_CLI_DRAIN_NOTICE_H
#define CMONHA_CLI_DRAIN_NOTICE_H

#include "overview/query.h"

/*
 * Both functions append whole lines. This one needs the answers from before the virtual
 * IP moved.
 */
void drain_notice_users(const struct cluster *cluster, const struct node *self,
    const struct answer answers[static NODES_MAX], struct text *lines);

/* `self` counts as drained, whatever it has answered. */
void drain_notice_others(const struct cluster *cluster, const struct node *self,
    const struct answer answers[static NODES_MAX], struct text *lines);

#endif
