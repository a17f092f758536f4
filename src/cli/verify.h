/*
 * What "check --live" shares with "verify", beyond the checks of an apply.
 */
#ifndef CMONHA_CLI_VERIFY_H
#define CMONHA_CLI_VERIFY_H

#include "apply/context.h"

/* To standard error: what SELinux and firewalld keep this host from. Needs a plan. */
void verify_print_host_security(const struct context *context);

#endif
