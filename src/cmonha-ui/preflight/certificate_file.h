/*
 * Checks whether the files that `certificate` and `key` of section [ui] name can be
 * served.
 */
#ifndef CMONHA_PREFLIGHT_CERTIFICATE_FILE_H
#define CMONHA_PREFLIGHT_CERTIFICATE_FILE_H

#include "cluster/cluster.h"
#include "deploy/machine.h"

/*
 * Adds an error if the files cannot be served, and a warning if every user may read the
 * key or if clients cannot verify the chain. The usages, dates and names of a
 * certificate are judged only before it is installed; afterwards the health check and
 * "cmonha-ui verify" judge what is served. The web UI's certificate never causes an
 * error.
 */
void certificate_file_check(const struct machine *machine,
    const struct cluster *cluster, struct place place, struct problems *problems);

#endif
