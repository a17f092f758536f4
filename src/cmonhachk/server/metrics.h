/*
 * The body of /metrics: the numbers of /status for collectors.
 * cmonha-ui-monitoring(7) lists the metrics. Owns their names and nothing else.
 */
#ifndef CMONHA_SERVER_METRICS_H
#define CMONHA_SERVER_METRICS_H

#include <jansson.h>

#include "base/text.h"

/* OpenMetrics 1.0, and Prometheus' text format 0.0.4: the samples are the same. */
enum metrics_format { METRICS_OPEN, METRICS_TEXT };

/*
 * Appends all metrics of an object of status_json_make(), and returns their media type.
 * What is null is left out.
 */
const char *
metrics_add(struct text *body, const json_t *status, enum metrics_format format);

#endif
