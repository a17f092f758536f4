/*
 * The body of /witness: what the history service of each node needs to know of this
 * one. measurement/node_report.h reads it.
 */
#ifndef CMONHA_SERVER_MEASUREMENT_JSON_H
#define CMONHA_SERVER_MEASUREMENT_JSON_H

#include "server/status_json.h"

/* Returns a new object, which the caller releases with json_decref(). */
json_t *measurement_json_make(const struct status *status);

#endif
