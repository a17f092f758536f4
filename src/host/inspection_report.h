/*
 * What root has found on this node that the check cannot see itself: the host checks,
 * the firewall, the nftables table, failed units. inspect/inspection.h writes it.
 */
#ifndef CMONHA_HOST_INSPECTION_REPORT_H
#define CMONHA_HOST_INSPECTION_REPORT_H

#include <jansson.h>

#include "base/paths.h"
#include "cluster/cluster.h"

/* While it exists, the watcher has the node inspected again soon. */
#define INSPECTION_DUE_FILE RUNTIME_DIRECTORY "/inspection-due"

#define INSPECTION_SOON_SECONDS 10
#define INSPECTION_SECONDS      300

/* All paths are below the directory `root`. */
void inspection_request(const char *root);

/* `cluster` is the applied one. 0, or -1 after a message. */
int inspection_report_write(
    const char *root, const struct cluster *cluster, json_t *findings);

/* A new array of the findings; empty if they are old, or about another cluster file. */
json_t *inspection_report_read(const char *root, const struct cluster *cluster);

/* After a change of the node its findings no longer hold. */
void inspection_report_discard(const char *root);

/* Writes a file of RUNTIME_DIRECTORY for the check. 0, or -1 after a message. */
int inspection_publish(const char *root, const char *file, const json_t *value);

#endif
