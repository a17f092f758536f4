/*
 * A primary is the only controller of its cluster file. One that was away during a
 * switch returns with its old file, so that two nodes take themselves for the primary.
 * The right one is the one that an administrator has promoted last.
 */
#ifndef CMONHA_HOST_PROMOTION_H
#define CMONHA_HOST_PROMOTION_H

#include <stdint.h>

#include "base/paths.h"
#include "cluster/cluster.h"

#define PROMOTION_FILE STATE_DIRECTORY "/promoted"
#define NOT_PRIMARY    (-1)

/*
 * Records a promotion if the node `self` of `cluster`, which is about to be applied, is
 * a primary with other roles or another priority than `before`. That may be NULL.
 */
void promotion_note(const char *root, const struct cluster *cluster,
    const struct node *self, const struct node *before);

/*
 * Returns when the node was promoted, in milliseconds since the Epoch; 0 if it has
 * always been the primary; or NOT_PRIMARY, also if `self` is NULL or no proxy.
 */
int64_t promotion_read(
    const char *root, const struct cluster *cluster, const struct node *self);

#endif
