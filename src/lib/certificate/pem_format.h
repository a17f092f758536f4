/* Identifies the format of a certificate or key file that cannot be read. */
#ifndef CMONHA_CERTIFICATE_PEM_FORMAT_H
#define CMONHA_CERTIFICATE_PEM_FORMAT_H

#include "base/text.h"

/* Advises a command that may print a private key: only a new, private file gets it. */
#define PRIVATELY(command) "\"(umask 077; set -C; " command " >ui-converted)\""

/*
 * Appends a sentence with the format of these bytes, and the command that converts the
 * file `name`. Returns false and appends nothing if the format is not known.
 */
bool pem_format_explain(const char *name, const struct text *content, struct text *why);

#endif
