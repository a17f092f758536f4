/*
 * Restarts the HAProxys for which the watcher has asked (daemon/haproxy_watchdog.h),
 * unless they could not start again, or somebody has stopped or restarted them
 * meanwhile. The proxy's unit hands the virtual IP over before it stops.
 */
#ifndef CMONHA_INSPECT_HAPROXY_RESTART_H
#define CMONHA_INSPECT_HAPROXY_RESTART_H

#include "base/process.h"
#include "cluster/services.h"
#include "deploy/machine.h"

/* Runs "haproxy -c" on the files that the service would start with. */
struct process_result
haproxy_restart_test(const struct machine *machine, enum service service);

void haproxy_restart_run(const struct machine *machine);

#endif
