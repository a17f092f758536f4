/*
 * Finds the nodes whose page passwords, templates or certificate chain differ from
 * those of the others. It compares the records of deploy/shared_files.h, and does no
 * I/O.
 */
#ifndef CMONHA_OVERVIEW_DRIFT_H
#define CMONHA_OVERVIEW_DRIFT_H

#include "overview/query.h"

/* Appends a note for each such node and file. */
void drift_add_notes(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], json_t *notes);

#endif
