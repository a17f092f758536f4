/*
 * Keeps the span that is being measured on the disk, so that the next process can
 * complete it, and can tell for how long the machine was down.
 */
#ifndef CMONHA_MEASUREMENT_CHECKPOINT_H
#define CMONHA_MEASUREMENT_CHECKPOINT_H

#include "history/span.h"

/* Returns whether the previous process has ended together with the machine. */
bool checkpoint_was_running(void);

/* Returns the last span that it has saved for json_decref(), or NULL. */
json_t *checkpoint_recover(void);

/* Saves the record of the current span. Only one thread may call this. */
void checkpoint_save(const json_t *record);

#endif
