/*
 * Reads the files of this host that contain secrets, which a report must know in order
 * to leave them out.
 */
#ifndef CMONHA_REPORT_SECRETS_H
#define CMONHA_REPORT_SECRETS_H

#include "report/redaction.h"

/* Fills a zeroed redaction. Files that do not exist are skipped. */
void secrets_find(struct redaction *redaction);

/* Returns the syntax of one of cmonha-ui's own files or templates, by its name. */
enum syntax secrets_syntax(const char *name);

#endif
