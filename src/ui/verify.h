/*
 * What "check --live" shares with "verify", beyond the checks of an apply.
 */
#ifndef CMONHA_UI_VERIFY_H
#define CMONHA_UI_VERIFY_H

#include "ui/context.h"

/* To standard error: what SELinux and firewalld keep this host from. Needs a plan. */
void verify_print_guards(const struct context *context);

#endif
