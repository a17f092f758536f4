/*
 * What a file really is that was given as a certificate or a key, but cannot be read.
 */
#ifndef CMONHA_BASE_PEM_FORMAT_H
#define CMONHA_BASE_PEM_FORMAT_H

#include "base/text.h"

/*
 * Appends a sentence with the format of these bytes, and the command that converts the
 * file `name`. False, and nothing is appended, if the format is not known.
 */
bool pem_format_explain(const char *name, const struct text *content, struct text *why);

#endif
