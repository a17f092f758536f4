/*
 * The numbers and names of HAProxy's backends. A haproxy.cfg that was made from an
 * administrator's template, or from one of an earlier version, may name them otherwise
 * than the packaged templates; the number of each is the port of its forward.
 */
#ifndef CMONHA_PLAN_BACKENDS_H
#define CMONHA_PLAN_BACKENDS_H

#include "base/text.h"

/*
 * In `content`, a rendered file that names backends as the templates of any version do
 * (cmonha_ui_81, cmonha_ui_81_servers), each gets the name that `haproxy_cfg` gives the
 * backend of that number. A name whose number is not found there stays unchanged.
 */
void backends_match(const struct text *haproxy_cfg, struct text *content);

#endif
