/*
 * Finds a proxy whose ufw or firewalld has no rule that can admit a user, or whose own
 * rules admit users only at port 81 while that port redirects. A connection from a node
 * proves nothing about users, and a standby gets none from them. The order of the rules
 * is ignored, and in doubt there is no warning.
 */
#ifndef CMONHA_FIREWALL_CLOSED_H
#define CMONHA_FIREWALL_CLOSED_H

#include <jansson.h>

#include "plan/plan.h"

/*
 * Adds the problem "closed" and those of own_address.h, or the note "untried" if the
 * listing is cut short.
 */
void closed_find(const struct cluster *cluster, const struct node *self,
    const struct host_facts *facts, json_t *findings);

#endif
