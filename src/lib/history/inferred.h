/*
 * Turns recorded outage events into spans (span.h), mainly so that the records of
 * versions 0.7.0 and 0.8.0 remain a part of the history.
 *
 * Those versions did not measure. Each watcher inferred outages from the states of the
 * parts, and all other time counted as available. Their outages cannot simply be
 * copied, because a node that was cut off has recorded one although the others went on
 * serving. So an outage is shortened to the time in which no other node knew users to
 * be served.
 *
 * For example, cc3 was cut off from 10:00 to 10:01, and has recorded an outage of 60 s.
 * An event of cc1 says that users were served until 10:01, so that outage is dropped.
 *
 * Later versions also store each measured outage as an event, which may outlast the
 * spans (records.h). Such an event counts only where no span decides. The module does
 * no I/O.
 */
#ifndef CMONHA_HISTORY_INFERRED_H
#define CMONHA_HISTORY_INFERRED_H

#include "history/timeline.h"

/*
 * Corrects and unites the recorded outages as the old versions did, and adds spans for
 * the time that their records cover. An outage that was measured, or that ends after
 * the first measurement, is replaced by spans, so that measurements can overrule it.
 * The timeline's events and spans must be sorted.
 */
void inferred_add_spans(struct timeline *timeline);

#endif
