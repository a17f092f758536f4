/*
 * The validated copy of a certificate that `apply --cluster` has brought. The file that
 * the cluster file names may be another program's, so it is never written: the copy
 * stands in for it until it changes. There is one copy for each path, so that a
 * rollback finds that of an earlier cluster file.
 */
#ifndef CMONHA_CERTIFICATE_CERTIFICATE_RECEIVED_H
#define CMONHA_CERTIFICATE_CERTIFICATE_RECEIVED_H

#include "base/paths.h"
#include "certificate/certificate_source.h"

#define RECEIVED_DIRECTORY STATE_DIRECTORY "/received"

/*
 * Returns the path of the copy for that cluster file, without the root. The caller
 * frees it.
 */
char *certificate_received_path(const struct cluster *cluster);

/*
 * Appends the content of the copy that makes the machine below `root` use `pem`.
 * Returns false and appends nothing if its own files already contain exactly `pem`.
 */
bool certificate_received_format(const char *root, const struct cluster *cluster,
    const struct text *pem, struct text *content);

/*
 * Works like certificate_source_load(), with the copy or else with the machine's own
 * files.
 */
int certificate_received_choose(
    const char *root, const struct cluster *cluster, struct certificate_source *source);

/* Deletes the copy if the machine's own files have taken its place. */
void certificate_received_retire(const char *root, const struct cluster *cluster);

#endif
