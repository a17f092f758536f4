/* Shows how a file would change, as a unified diff in which passwords are masked. */
#ifndef CMONHA_APPLY_DIFFERENCE_H
#define CMONHA_APPLY_DIFFERENCE_H

#include "apply/transaction.h"

/* Appends the diff or, without diff(1), a line which says that the file differs. */
void difference_format(const struct difference *difference, struct text *text);

#endif
