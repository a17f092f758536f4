/*
 * Test requests are padded, because a link that loses full-size frames passes small
 * requests while those of users hang.
 */
#ifndef CMONHA_BASE_PADDING_H
#define CMONHA_BASE_PADDING_H

#include "base/address.h"

#define PADDING_MIN 1500
/* This exceeds any jumbo frame, and fits into HAProxy's default buffer of 16 kB. */
#define PADDING_MAX 12000

/* Returns the MTU of the route to `address`, within these limits. It sends nothing. */
int padding_find(const struct address *address);

#endif
