/*
 * Keeps the outages that our releases 0.7.0 and 0.8.0 have recorded in the cluster's
 * history. Today each node measures: it sends test requests through the virtual IP, and
 * stores "spans", which are stretches of time with the same result (span.h). Outages
 * are computed from those spans. The older releases have left only events, which are
 * records of single changes, so this module turns their events into spans.
 *
 * Those releases sent no test requests. Each node inferred an outage from what it saw,
 * for example that no node had the virtual IP, and all other time counted as available.
 * Some events also say until when their node knew users to be served. The inferred
 * outages cannot simply be copied, because a node that was cut off has recorded one
 * although the others went on serving. So an outage is shortened to the time in which
 * no other node knew users to be served.
 *
 * For example, cc3 was cut off from 10:00 to 10:01, and has recorded an outage of 60 s.
 * An event of cc1 says that users were served until 10:01, so that outage is dropped.
 *
 * Newer releases also store each measured outage as an event. Events and spans have
 * separate limits on disk (records.h), so that event may remain when the spans of its
 * time have been deleted. It counts only for the time that the remaining spans leave
 * undecided. The module does no I/O.
 */
#ifndef CMONHA_HISTORY_INFERRED_H
#define CMONHA_HISTORY_INFERRED_H

#include "history/timeline.h"

/*
 * Shortens the inferred outages, and unites the outage events that overlap. It then
 * adds spans that count as served for the time in which an older release was running.
 * An outage event that was measured, or that ends after the first measured span begins,
 * is replaced by spans, so that measured results can overrule it. The other outage
 * events stay. The timeline (timeline.h) has the events and spans of all nodes, and
 * both must be sorted by time.
 */
void inferred_add_spans(struct timeline *timeline);

#endif
