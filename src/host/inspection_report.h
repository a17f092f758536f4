/*
 * The report holds what root has found on this node that the check cannot see itself:
 * the host checks, the firewall, the nftables table, failed units. inspect/inspection.h
 * writes it.
 *
 * Each apply begins a new era, and a report counts only in the era in which its
 * inspection began. What an apply on another node can change does not belong here, but
 * to overview/judgement.h.
 */
#ifndef CMONHA_HOST_INSPECTION_REPORT_H
#define CMONHA_HOST_INSPECTION_REPORT_H

#include <jansson.h>

#include "base/paths.h"
#include "cluster/cluster.h"

/* While this file exists, the watcher has the node inspected again soon. */
#define INSPECTION_DUE_FILE RUNTIME_DIRECTORY "/inspection-due"

/*
 * This file records where the passwords and templates came from: see
 * deploy/provenance.h.
 */
#define SHARED_FILES_RECORD RUNTIME_DIRECTORY "/shared-files.json"

#define INSPECTION_SOON_SECONDS 10
#define INSPECTION_SECONDS      300

/* All paths are below the directory `root`. */
void inspection_request(const char *root);

/* Returns the current era. An inspection must call this before it reads any input. */
uint64_t inspection_era(const char *root);

/* `cluster` must be the applied cluster. Returns 0, or -1 after logging an error. */
int inspection_report_write(
    const char *root, const struct cluster *cluster, uint64_t era, json_t *findings);

/*
 * Returns a new array of the findings, which is empty if they are stale or concern
 * another cluster file.
 */
json_t *inspection_report_read(const char *root, const struct cluster *cluster);

/* Begins a new era, and requests an inspection. */
void inspection_report_discard(const char *root);

/*
 * Writes a file of RUNTIME_DIRECTORY for the check. Returns 0, or -1 after logging an
 * error.
 */
int inspection_publish(const char *root, const char *file, const json_t *value);

#endif
