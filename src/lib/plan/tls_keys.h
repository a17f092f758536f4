/* Finds out whether the keys that restrict TLS take effect in a node's files. */
#ifndef CMONHA_PLAN_TLS_KEYS_H
#define CMONHA_PLAN_TLS_KEYS_H

#include "plan/plan.h"

/* Adds a warning for each of these keys that the cluster file sets in vain. */
void tls_keys_check(const struct plan *plan, struct problems *problems);

#endif
