/*
 * Reports machines that have the virtual IP although they should not.
 *
 * holders.h finds out by ARP which machines have the address, and keeps this node from
 * becoming one more. That prevents harm, but it does not remove the cause, and no log
 * of keepalived shows it. This module turns the same knowledge into findings, which are
 * the problems that "cmonha-ui status" and monitoring show, each with its remedy.
 *
 *   foreign-holder   A machine that does not run cmonha-ui has the address.
 *   unlisted-holder  A node that this cluster file does not list as a VRRP peer has it.
 *   two-holders      Two nodes have it at once.
 *   unheard-holder   A peer has it, but this node receives no usable VRRP from it.
 *   stray-address    This node is a standby, but has the address on an interface.
 *
 * For example, a firewall on cc2 drops VRRP while cc1 is active. cc2 stays a standby,
 * and reports "10.0.0.101 (02:00:0a:00:00:65) has the virtual IP 10.0.0.200, but this
 * node receives no VRRP from it". A handover looks similar for a moment, so the caller
 * reports only what has lasted for some seconds.
 */
#ifndef CMONHA_FAILOVER_HOLDER_FINDINGS_H
#define CMONHA_FAILOVER_HOLDER_FINDINGS_H

#include <jansson.h>

#include "base/network.h"
#include "failover/vip_monitor.h"

/*
 * Appends a finding for each unexpected holder. `is_here` means that this node has the
 * virtual IPs.
 */
void holder_findings_add(json_t *findings, const struct vip_monitor *monitor,
    const struct settings *settings, bool is_here);

/* Appends a finding while keepalived drops all advertisements for their checksums. */
void holder_findings_add_checksums(json_t *findings, const struct vip_monitor *monitor);

/*
 * Appends a finding for each virtual IP that this standby has among `addresses`, as
 * after a manual "ip address add". There is none unless an active node has that virtual
 * IP too, because otherwise the stray address may be all that serves users.
 * `has_other_keepalived` says that the host's own keepalived.service runs.
 */
void holder_findings_add_strays(json_t *findings, const struct vip_monitor *monitor,
    const struct local_addresses *addresses, bool has_other_keepalived);

#endif
