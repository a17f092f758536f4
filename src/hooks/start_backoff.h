/*
 * Slows down a service that fails at every start. The units restart after 100 ms, which
 * is right for a crash, but systemd logs each attempt and no rate limit of the unit
 * covers those lines. RestartSteps= would do this, but needs systemd 254.
 */
#ifndef CMONHA_HOOKS_START_BACKOFF_H
#define CMONHA_HOOKS_START_BACKOFF_H

#include "cluster/services.h"
#include "deploy/machine.h"

/* Counts a start, and pauses for up to 30 s if it follows a long run of failed ones. */
void start_backoff_wait(const struct machine *machine, enum service service);

#endif
