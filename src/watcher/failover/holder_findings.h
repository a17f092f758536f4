/*
 * Reports, as findings, what is wrong with the machines that answer for the virtual
 * IPs.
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
 * For a standby with these addresses, appends a finding for each virtual IP that an
 * active node has too. Without such a node the address may be all that serves users.
 */
void holder_findings_add_strays(json_t *findings, const struct vip_monitor *monitor,
    const struct local_addresses *addresses);

#endif
