/* A name for some bytes that can be stored and compared without giving them away. */
#ifndef CMONHA_BASE_DIGEST_H
#define CMONHA_BASE_DIGEST_H

#include "base/text.h"

#define DIGEST_LENGTH 32

/*
 * The first half of their SHA-256 in hexadecimal; it lasts until the end of the block.
 */
#define DIGEST(text) digest_format(text, (char[DIGEST_LENGTH + 1]){""})
char *digest_format(const struct text *text, char digits[static DIGEST_LENGTH + 1]);

#endif
