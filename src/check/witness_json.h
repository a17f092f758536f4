/*
 * The body of /witness: what the history service of each node needs to know of this
 * one. witness/node_report.h reads it.
 */
#ifndef CMONHA_CHECK_WITNESS_JSON_H
#define CMONHA_CHECK_WITNESS_JSON_H

#include "check/status_json.h"

/* Returns a new object, which the caller releases with json_decref(). */
json_t *witness_json_make(const struct status *status);

#endif
