/*
 * The administrator's no-leader.http. HAProxy reads it in place, unless an editor has
 * saved it in a form that HAProxy refuses.
 */
#ifndef CMONHA_PLAN_CUSTOM_PAGE_H
#define CMONHA_PLAN_CUSTOM_PAGE_H

#include "base/text.h"

/*
 * Appends the page as HAProxy can read it. Appends nothing if the saved one will do,
 * because its body may be binary, and is then sent to the byte.
 */
void custom_page_repair(const struct text *saved, struct text *repaired);

#endif
