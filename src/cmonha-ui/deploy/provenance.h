/*
 * Reports to the other nodes where this node's passwords and templates came from, so
 * that overview/drift.h can compare them. These files can hold passwords, which a
 * published digest would let anybody guess offline. So a version of a file is known by
 * the time at which `apply --cluster` first distributed it. The lineage, which only
 * root can read and which travels with the files, says which time belongs to which
 * content.
 *
 * cmonhachk(8) describes the published record, as the member shared_files of /status.
 */
#ifndef CMONHA_DEPLOY_PROVENANCE_H
#define CMONHA_DEPLOY_PROVENANCE_H

#include <jansson.h>

#include "deploy/machine.h"

/* Adds to a lineage that this content is distributed now, unless it was before. */
void provenance_add_distribution(
    json_t *lineage, const char *name, const struct text *content);

/* Writes SHARED_FILES_RECORD for the health check. It needs root. */
void provenance_publish(const struct machine *machine);

/*
 * Stores which node generated the passwords, and then publishes the record. Call it
 * after an apply, with the lock held.
 */
void provenance_note_apply(const struct machine *machine);

#endif
