/*
 * What `drain` tells of the work that follows it: what stopping this node means for
 * users, and who else is at work. Pure: all is taken from the nodes' answers.
 */
#ifndef CMONHA_CLI_DRAIN_NOTICE_H
#define CMONHA_CLI_DRAIN_NOTICE_H

#include "overview/query.h"

/* Both append whole lines. These answers are from before the virtual IP has moved. */
void drain_notice_users(const struct cluster *cluster, const struct node *self,
    const struct answer answers[static NODES_MAX], struct text *lines);

/* `self` counts as drained, whatever it has answered. */
void drain_notice_others(const struct cluster *cluster, const struct node *self,
    const struct answer answers[static NODES_MAX], struct text *lines);

#endif
