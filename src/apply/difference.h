/*
 * How a file would change, for people: a unified diff in which passwords are masked.
 */
#ifndef CMONHA_APPLY_DIFFERENCE_H
#define CMONHA_APPLY_DIFFERENCE_H

#include "apply/transaction.h"

/* Appends it. Without diff(1), that is a line which says that the file differs. */
void difference_format(const struct difference *difference, struct text *text);

#endif
