/*
 * Decides which of two primaries gets the users.
 *
 * A primary is the only controller of its cluster file. If cc1 is down while the
 * administrator switches to cc2, then cc1 returns with its old file, and both nodes
 * take themselves for the primary. So the apply that makes cc2 the primary records the
 * time, and cc2's check reports it. cc1's watcher sees a later time than its own, and
 * leaves the virtual IP to cc2 (daemon/leadership.h).
 *
 * The time alone is not enough. If cc2 has become a separate site with another virtual
 * IP, it is a primary too, but would never serve the users of cc1. So the watcher's
 * request names an address of its cluster, and the check reports the time only if its
 * own cluster file still has that address.
 */
#ifndef CMONHA_HOST_PROMOTION_H
#define CMONHA_HOST_PROMOTION_H

#include <stdint.h>

#include "base/paths.h"
#include "plan/applied.h"

#define PROMOTION_FILE STATE_DIRECTORY "/promoted"
#define NOT_PRIMARY    (-1)

/*
 * Call this before `cluster` is applied on its node `self`. It records a promotion if
 * the node becomes the primary, or if the primary gets another priority, by which an
 * administrator overrules a later promotion. A node's first apply records none.
 */
void promotion_note(const char *root, const struct cluster *cluster,
    const struct node *self, const struct applied *before);

/*
 * Returns when the node was promoted, in milliseconds since the Epoch; 0 if it has
 * always been the primary; or NOT_PRIMARY, also if `self` is NULL or no proxy.
 */
int64_t promotion_read(
    const char *root, const struct cluster *cluster, const struct node *self);

/*
 * Returns the address that a watcher names in its request: the first virtual IP, or
 * behind a load balancer the node's own address.
 */
const struct address *
promotion_address(const struct cluster *cluster, const struct node *self);

/* Returns whether a watcher that names this address belongs to `cluster`. */
bool promotion_concerns(const struct cluster *cluster, const struct address *address);

#endif
