/*
 * Reports, as findings, what is wrong with the machines that answer for the virtual
 * IPs.
 */
#ifndef CMONHA_WATCH_HOLDER_FINDINGS_H
#define CMONHA_WATCH_HOLDER_FINDINGS_H

#include <jansson.h>

#include "watch/vip_monitor.h"

/*
 * Appends a finding for each unexpected holder. `is_here` means that this node has the
 * virtual IPs.
 */
void holder_findings_add(json_t *findings, const struct vip_monitor *monitor,
    const struct settings *settings, bool is_here);

#endif
