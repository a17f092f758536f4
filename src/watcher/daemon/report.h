/*
 * watch.json: what the watcher knows, in the form that /status has it; see
 * host/watch_report.h. Its readers need no privileges.
 */
#ifndef CMONHA_DAEMON_REPORT_H
#define CMONHA_DAEMON_REPORT_H

#include "daemon/watched.h"

/* Writes the file below the directory `root`. 0, or -1 after a message. */
int report_write(const struct watched *now, const char *root);

/*
 * The VRRP state of the file that an earlier watcher has written: keepalived reports
 * changes alone. Leaves `transitions` as it is if there is none.
 */
void report_restore(const char *root, struct transitions *transitions);

#endif
