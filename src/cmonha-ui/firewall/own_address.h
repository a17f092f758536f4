/*
 * Finds rules that name the node's own address as their destination, and so do not
 * apply at the virtual IP. Sites have such rules from the time before the virtual IP
 * existed.
 *
 * Such a rule is reported only if it makes a difference:
 *
 *  - An accepting rule is reported if the virtual IP is closed, and no rule opens its
 *    port to a user. A host that is trusted on all ports, such as a backup server, is
 *    not taken for a user. If some rule does open the port, the site may mean to keep
 *    the nodes' own web UIs for its administrators.
 *  - A blocking rule is reported if its hosts can get in at the virtual IP, and the
 *    site has no rule for them there. A rule with a further condition, such as a rate
 *    limit, blocks no host.
 *
 * As in closed.h, the order of the rules is ignored, and in doubt there is no warning.
 */
#ifndef CMONHA_FIREWALL_OWN_ADDRESS_H
#define CMONHA_FIREWALL_OWN_ADDRESS_H

#include "firewall/flows.h"
#include "firewall/ruleset.h"

/*
 * Adds the problems "closed" and "exposed" for the web UI's ports, unless `findings`
 * already has that kind. Monitoring leaves the other ports out, because their servers
 * may listen only at the node's address.
 */
void own_address_find(const struct ruleset *ruleset, const struct cluster *cluster,
    const struct node *self, const struct flows *flows, json_t *findings);

/* Adds "exposed" for each blocking rule that misses this virtual IP, at any port. */
void own_address_find_exposed(const struct ruleset *ruleset,
    const struct cluster *cluster, const struct node *self, const struct address *vip,
    const struct flows *flows, json_t *findings);

#endif
