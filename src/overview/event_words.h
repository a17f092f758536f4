/* The sentences for the events of host/event_log.h. Pure. */
#ifndef CMONHA_OVERVIEW_EVENT_WORDS_H
#define CMONHA_OVERVIEW_EVENT_WORDS_H

#include <jansson.h>

#include "base/text.h"

/* Appends "42 s", "5 min 3 s", "3 h 20 min" or "12 days". */
void event_words_add_duration(struct text *text, json_int_t milliseconds);

/* Appends a sentence without a full stop, also for a kind of a later version. */
void event_words_add(struct text *text, const json_t *event);

#endif
