/*
 * What is wrong with the machines that answer for the virtual IPs, as findings.
 */
#ifndef CMONHA_WATCH_HOLDER_FINDINGS_H
#define CMONHA_WATCH_HOLDER_FINDINGS_H

#include <jansson.h>

#include "watch/vip_monitor.h"

/* Appends one for each machine that is out of place. `is_here`: this node has them. */
void holder_findings_add(json_t *findings, const struct vip_monitor *monitor,
    const struct settings *settings, bool is_here);

#endif
