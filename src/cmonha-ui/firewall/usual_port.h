/*
 * Port 81 leads to the web UI too, so a firewall that admits by default and restricts
 * port 443 would admit more hosts with us than without. One rule in a chain of
 * address.nft then shows it all of port 81 as the web UI's port. This needs root.
 */
#ifndef CMONHA_FIREWALL_USUAL_PORT_H
#define CMONHA_FIREWALL_USUAL_PORT_H

#include "cluster/cluster.h"

/* The line by which nft lists that rule. */
#define USUAL_PORT_RULE "\t\tgoto all_as_web_ui\n"

/*
 * Adds or deletes the rule, as the site's rules now require. Nothing changes if those
 * cannot be listed, or if the table lacks the chain, as an own or an older one does.
 */
void usual_port_adapt(const struct cluster *cluster, const struct node *self);

/* Returns whether the table has the rule. */
bool usual_port_is_guarded(void);

#endif
