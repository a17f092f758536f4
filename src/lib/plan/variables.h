/*
 * The variables that templates can use: the cluster as one node sees it. Documented for
 * administrators in cmonha-ui.conf(5).
 */
#ifndef CMONHA_PLAN_VARIABLES_H
#define CMONHA_PLAN_VARIABLES_H

#include <jansson.h>

#include "plan/plan.h"

/* A new JSON object; the caller frees it with json_decref(). */
json_t *variables_make(const struct cluster *cluster, const struct host_facts *facts);

/*
 * Makes `advert_interval` longer, for a keepalived that gives the active node up after
 * three missing advertisements: it may pause for as long as configured.
 */
void variables_count_three_adverts(json_t *variables, const struct cluster *cluster);
/* Returns that interval in milliseconds, rounded up to what the VRRP version can send.
 */
int variables_stretched_interval(const struct cluster *cluster);

#endif
