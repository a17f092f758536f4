/*
 * Reports this node's passwords, templates and certificate chain to the other nodes, so
 * that overview/drift.h can compare them. These files can hold passwords, which a whole
 * digest would let anybody guess offline. So only its first byte is published: that
 * confirms no guess, and still shows 255 of 256 differences.
 *
 * status.schema.json describes the published record, as the field shared_files of
 * /status.
 */
#ifndef CMONHA_DEPLOY_SHARED_FILES_H
#define CMONHA_DEPLOY_SHARED_FILES_H

#include "deploy/machine.h"

/* Writes SHARED_FILES_RECORD for the health check. It needs root. */
void shared_files_publish(const struct machine *machine);

#endif
