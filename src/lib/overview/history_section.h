/*
 * The part of the cluster page about the past: the availability, the picture, the
 * incidents and the latest events. This code is pure.
 */
#ifndef CMONHA_OVERVIEW_HISTORY_SECTION_H
#define CMONHA_OVERVIEW_HISTORY_SECTION_H

#include "overview/page.h"

page_maker history_section_add;

#endif
