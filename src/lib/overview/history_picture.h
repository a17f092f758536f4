/*
 * Draws a period as an SVG picture: a lane for the users, one for each node, the times,
 * and a legend. States differ in shape and place, and not only in colour. This code is
 * pure.
 */
#ifndef CMONHA_OVERVIEW_HISTORY_PICTURE_H
#define CMONHA_OVERVIEW_HISTORY_PICTURE_H

#include "cluster/cluster.h"
#include "history/availability.h"

/* Appends HTML, whose classes are those of html.c. */
void history_picture_add(
    struct text *page, const struct cluster *cluster, const struct time_range *range);

#endif
