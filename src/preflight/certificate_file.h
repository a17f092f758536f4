/*
 * The certificate for the virtual IP, `certificate` in section [ui]: whether HAProxy
 * can use the file, and goes on to.
 */
#ifndef CMONHA_PREFLIGHT_CERTIFICATE_FILE_H
#define CMONHA_PREFLIGHT_CERTIFICATE_FILE_H

#include "cluster/cluster.h"
#include "system/machine.h"

/* Warns if it ends soon, does not fit its key, or is where HAProxy's service sees none.
 */
void certificate_file_check(const struct machine *machine,
    const struct cluster *cluster, struct place place, struct problems *problems);

/* Warns of each other proxy that shows users another one. Waits up to 1 s for each. */
void
certificate_file_compare(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct place place, struct problems *problems);

#endif
