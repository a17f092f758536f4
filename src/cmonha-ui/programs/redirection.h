/*
 * Notices that a node has lost the redirection of ports 443 and 80 to HAProxy. Once
 * that has worked, users rely on the URL without a port. That URL then leads to the
 * node's own web server, and no probe fails.
 */
#ifndef CMONHA_PROGRAMS_REDIRECTION_H
#define CMONHA_PROGRAMS_REDIRECTION_H

#include <jansson.h>

#include "deploy/machine.h"
#include "plan/plan.h"

/* This file exists once an apply has set up the redirection. */
#define REDIRECTION_FILE STATE_DIRECTORY "/redirection"

/*
 * Creates the file after an apply, or removes it if the plan has nothing to redirect.
 */
void redirection_remember(const struct machine *machine, const struct plan *plan,
    const struct host_facts *facts);

/* Appends a warning if the file exists, and the host can no longer redirect. */
void redirection_inspect(
    const struct machine *machine, const struct host_facts *facts, json_t *findings);

#endif
