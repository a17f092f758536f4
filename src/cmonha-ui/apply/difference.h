/* Shows what an apply would change, without any secret. */
#ifndef CMONHA_APPLY_DIFFERENCE_H
#define CMONHA_APPLY_DIFFERENCE_H

#include "apply/context.h"
#include "apply/transaction.h"

/*
 * Appends a unified diff in which passwords are masked or, without diff(1), a line
 * which says that the file differs.
 */
void difference_format(const struct difference *difference, struct text *text);

/*
 * Appends a line for each change that apply_differences() does not report, because it
 * is in no generated file: the certificate, the own no-leader page and ccmgr's URL.
 * The status leaves these out, or a renewal would be a problem until it is loaded.
 */
void difference_add_others(
    const struct context *context, struct certificate_order order, struct text *text);

#endif
