/*
 * Finds our ports that a site's own firewall rules leave out, although they name the
 * port of ClusterControl to which ours lead. It does not judge what a rule does.
 */
#ifndef CMONHA_FIREWALL_UNNAMED_PORTS_H
#define CMONHA_FIREWALL_UNNAMED_PORTS_H

#include "firewall/flows.h"

/*
 * Only rules for traffic to this host count, and not those for forwarding or NAT.
 * Returns false if a listing is cut short.
 */
bool unnamed_ports_find(const struct flows *flows, struct ports *unnamed);

#endif
