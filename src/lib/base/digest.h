/* Computes digests, which can be stored and compared without revealing the data. */
#ifndef CMONHA_BASE_DIGEST_H
#define CMONHA_BASE_DIGEST_H

#include "base/text.h"

#define DIGEST_LENGTH 32

/*
 * Returns the first half of the text's SHA-256 in hexadecimal. The string is valid
 * until the end of the block.
 */
#define DIGEST(text) digest_format(text, (char[DIGEST_LENGTH + 1]){""})
char *digest_format(const struct text *text, char digits[static DIGEST_LENGTH + 1]);

#endif
