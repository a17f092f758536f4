/* Formats the object of timeline_query.h as text for a terminal. This code is pure. */
#ifndef CMONHA_OVERVIEW_HISTORY_TEXT_H
#define CMONHA_OVERVIEW_HISTORY_TEXT_H

#include <jansson.h>

#include "base/text.h"

/*
 * Appends the events, if `found` has that member; a line for each missing node; the
 * availability, with the end of its period if `names_end`; and the incidents.
 */
void history_text_add(struct text *text, const json_t *found, bool names_end);

#endif
