/*
 * Warns of a file that sets lost_adverts alone, which shortens the pause that the
 * active node may make. Such a file is valid and may be in force, so this is not one of
 * the reader's rules, whose warnings reach `status` and monitoring.
 */
#ifndef CMONHA_CLUSTER_SHORT_PAUSE_H
#define CMONHA_CLUSTER_SHORT_PAUSE_H

#include "cluster/cluster.h"

void short_pause_check(const struct cluster *cluster, struct problems *problems);

/* Prints that warning, if there is one, for the cluster file at `path`. */
void short_pause_warn(const struct cluster *cluster, const char *path);

#endif
