/*
 * Collects the contents of "cmonha-ui report". Only what this module lists is included,
 * and all of it passes through redaction.h. An unavailable item is not an error: the
 * archive says why it is missing.
 */
#ifndef CMONHA_REPORT_CONTENTS_H
#define CMONHA_REPORT_CONTENTS_H

#include "base/text.h"

/* Appends a tar archive whose files are below this directory. */
void contents_collect(const char *directory, struct text *archive);

#endif
