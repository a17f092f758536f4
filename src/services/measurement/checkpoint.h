/*
 * Lets a node tell after a boot how long it was down. The history service, our daemon
 * on each node, sends test requests through the virtual IP, and joins equal results
 * into "spans" of time (history/span.h). This module keeps the unfinished span on disk.
 * After a boot, the saved end of that span shows when the node last ran.
 *
 * When all nodes lose power, no node is left to measure the outage. A gap in the
 * records does not prove one, because the history service alone may have been stopped.
 * So there is also a marker file, which the service creates while it runs. Its systemd
 * unit deletes the marker whenever the service ends, except during a shutdown of the
 * machine. So a marker that is still there after a boot shows that the service ran
 * until the machine was shut down, crashed or lost power.
 *
 * For example, cc1, cc2 and cc3 lose power at 02:00, and boot at 02:10. Each finds its
 * marker, and a span that ends at about 02:00. Each records that it was down until
 * 02:10, and together these records make an outage. Had only the services been stopped
 * for those ten minutes, that time would count as unknown.
 */
#ifndef CMONHA_MEASUREMENT_CHECKPOINT_H
#define CMONHA_MEASUREMENT_CHECKPOINT_H

#include "history/span.h"

/*
 * Returns whether the marker exists, which means that the service's previous process
 * has ended together with the machine. Call this before checkpoint_save().
 */
bool checkpoint_was_running(void);

/*
 * Returns the last span that the previous process has saved, as a JSON record for
 * json_decref(). Returns NULL if there is none.
 */
json_t *checkpoint_recover(void);

/*
 * Saves the unfinished span, as made by span_to_json(), and creates the marker. Only
 * one thread may call this.
 */
void checkpoint_save(const json_t *record);

#endif
