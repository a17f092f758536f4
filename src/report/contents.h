/*
 * What "cmonha-ui report" collects. Only what is listed here gets in, and all of it
 * passes redaction.h. What cannot be had is no error: the archive says why.
 */
#ifndef CMONHA_REPORT_CONTENTS_H
#define CMONHA_REPORT_CONTENTS_H

#include "base/text.h"

/* Appends a tar archive whose files are below this directory. */
void contents_collect(const char *directory, struct text *archive);

#endif
