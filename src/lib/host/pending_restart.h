/*
 * The record that keepalived runs replaced code, and will be restarted as soon as that
 * interrupts nobody. apply/outdated.h writes it and carries it out. While it exists,
 * the replaced code is a note and no problem, and the watcher of a standby has the node
 * inspected soon.
 */
#ifndef CMONHA_HOST_PENDING_RESTART_H
#define CMONHA_HOST_PENDING_RESTART_H

#include <sys/types.h>

#include "base/paths.h"

#define PENDING_RESTART_FILE RUNTIME_DIRECTORY "/keepalived-outdated"

/* Records keepalived's main process. Returns 0, or -1 after logging an error. */
int pending_restart_write(const char *root, pid_t pid);

/* Returns the recorded process, or a number below 1 if no restart is pending. */
pid_t pending_restart_read(const char *root);

#endif
