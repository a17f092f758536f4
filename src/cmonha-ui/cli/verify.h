/* The tests that "check --live" shares with "verify", beyond those of an apply. */
#ifndef CMONHA_CLI_VERIFY_H
#define CMONHA_CLI_VERIFY_H

#include "apply/context.h"

/*
 * Prints to standard error what SELinux and firewalld block on this host. The context
 * needs a plan.
 */
void verify_print_host_security(const struct context *context);

#endif
