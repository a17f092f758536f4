/*
 * Saves the span that this node is measuring (history/span.h), so that after a boot the
 * history service can complete that span, and can tell how long the machine was down.
 *
 * When all nodes lose power, no node is left to measure the outage. A gap in the
 * records does not prove one, because the history service alone may have been stopped.
 * So there is also a marker file, which the unit deletes whenever the service ends,
 * except at a shutdown. A marker that is still there shows that the machine has ended
 * too.
 *
 * For example, cc1, cc2 and cc3 lose power at 02:00, and boot at 02:10. Each finds its
 * marker, and a span that ends at about 02:00. Each records that it was down until
 * 02:10, and together these records make an outage. Had only the services been stopped
 * for those ten minutes, that time would count as unknown.
 */
#ifndef CMONHA_MEASUREMENT_CHECKPOINT_H
#define CMONHA_MEASUREMENT_CHECKPOINT_H

#include "history/span.h"

/* Returns whether the previous process has ended together with the machine. */
bool checkpoint_was_running(void);

/*
 * Returns the last span that the previous process has saved, as a record for
 * json_decref(). Returns NULL if there is none.
 */
json_t *checkpoint_recover(void);

/* Saves the record of the current span. Only one thread may call this. */
void checkpoint_save(const json_t *record);

#endif
