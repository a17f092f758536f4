/*
 * Keeps the span that is being measured on the disk, so that the next process can
 * complete it, and can tell for how long the machine was down.
 */
#ifndef CMONHA_MEASUREMENT_CHECKPOINT_H
#define CMONHA_MEASUREMENT_CHECKPOINT_H

#include "history/span.h"

/*
 * Returns the last span of the previous process for json_decref(), or NULL. Sets
 * `*was_down` if that process has ended together with the machine.
 */
json_t *checkpoint_recover(const char *root, bool *was_down);

/* Saves the record of the current span. Only one thread may call this. */
void checkpoint_save(const char *root, const json_t *record);

#endif
