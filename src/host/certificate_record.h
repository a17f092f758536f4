/*
 * Which certificate HAProxy serves, as root has last seen it, for the check, which may
 * not read the file. Its dates are judged when they are asked for.
 */
#ifndef CMONHA_HOST_CERTIFICATE_RECORD_H
#define CMONHA_HOST_CERTIFICATE_RECORD_H

#include <jansson.h>
#include <stdint.h>

#include "base/paths.h"

/* {subject, sha256, not_before, not_after}; the last two in seconds since the Epoch. */
#define CERTIFICATE_RECORD_FILE RUNTIME_DIRECTORY "/certificate.json"

/* Less than the 30 days before the end at which certbot renews. rules.yml has it too.
 */
#define CERTIFICATE_WARNING_DAYS 21

/* Below the directory `root`; NULL if there is none. The caller frees it. */
json_t *certificate_record_read(const char *root);

/* Adds a finding if the certificate, which may be NULL, is invalid at `now` or soon. */
void certificate_record_judge(const json_t *record, int64_t now, json_t *findings);

#endif
