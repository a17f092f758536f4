/*
 * Compares this proxy with the others: finds its defect in what the watcher knows, lets
 * impairment.h or withdrawal.h decide, and reports the result to the peers.
 */
#ifndef CMONHA_DAEMON_COMPARISON_H
#define CMONHA_DAEMON_COMPARISON_H

#include "daemon/watched.h"

/* Call this once a second, after HAProxy was asked. */
void comparison_tick(struct watched *now, const struct applied *applied);

#endif
