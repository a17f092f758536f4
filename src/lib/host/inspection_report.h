/*
 * The report holds what root has found on this node that the check cannot see itself:
 * the host checks, the firewall, the nftables table, failed units. inspect/inspection.h
 * writes it.
 *
 * A report counts only if there has been no apply since its inspection began.
 * What an apply on another node can change does not belong here, but
 * to overview/judgement.h.
 */
#ifndef CMONHA_HOST_INSPECTION_REPORT_H
#define CMONHA_HOST_INSPECTION_REPORT_H

#include <jansson.h>

#include "base/paths.h"
#include "cluster/cluster.h"

/* While this file exists, the watcher has the node inspected again soon. */
#define INSPECTION_DUE_FILE RUNTIME_DIRECTORY "/inspection-due"

/* The watcher sees from this file that an inspection has run to its end. */
#define INSPECTION_DONE_FILE RUNTIME_DIRECTORY "/inspection-done"

/* This file describes the passwords and templates: see deploy/shared_files.h. */
#define SHARED_FILES_RECORD RUNTIME_DIRECTORY "/shared-files.json"

#define INSPECTION_SOON_SECONDS 10
#define INSPECTION_SECONDS      300

/* All paths are below the directory `root`. */
void inspection_request(const char *root);

/* Replaces INSPECTION_DONE_FILE. */
void inspection_mark_done(const char *root);

/* Returns a stamp of the last apply. An inspection calls this before it reads any
 * input. */
uint64_t inspection_last_apply(const char *root);

/* `cluster` must be the applied cluster. Returns 0, or -1 after logging an error. */
int inspection_report_write(const char *root, const struct cluster *cluster,
    uint64_t last_apply, json_t *findings);

/*
 * Returns a new array of the findings, which is empty if they are stale or concern
 * another cluster file.
 */
json_t *inspection_report_read(const char *root, const struct cluster *cluster);

/* Renews that stamp, and requests an inspection. */
void inspection_report_discard(const char *root);

/*
 * Writes a file of RUNTIME_DIRECTORY for the check. Returns 0, or -1 after logging an
 * error.
 */
int inspection_publish(const char *root, const char *file, const json_t *value);

#endif
