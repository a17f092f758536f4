/*
 * Reads the records of versions 0.7.0 and 0.8.0, which did not measure. Their watchers
 * inferred outages from the states of the parts, and all other time counted as
 * available. The module is pure.
 */
#ifndef CMONHA_HISTORY_INFERRED_H
#define CMONHA_HISTORY_INFERRED_H

#include "history/timeline.h"

/*
 * Corrects and unites the recorded outages as those versions did, and adds spans for
 * the time that the records cover. An outage that ends after the first measurement
 * becomes a span too, so that measurements can overrule it. Events and spans must be
 * sorted.
 */
void inferred_add_spans(struct timeline *timeline);

#endif
