/* The inspection's part for the certificate that HAProxy serves. */
#ifndef CMONHA_INSPECT_RENEWAL_H
#define CMONHA_INSPECT_RENEWAL_H

#include <jansson.h>

#include "deploy/machine.h"

/*
 * Makes HAProxy serve a renewed certificate. If a valid file is refused, the reason is
 * kept for renewal_inspect(); the preflight reports an invalid one.
 */
void renewal_load(const struct machine *machine);

/*
 * Asks this node's HAProxy which certificate it serves, and warns if that is not the
 * installed one. Root also records the answer for the health check.
 */
void renewal_inspect(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct problems *problems, json_t *findings);

#endif
