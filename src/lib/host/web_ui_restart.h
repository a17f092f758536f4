/*
 * For its Kubernetes pages ccmgr keeps the controller URL with which it started, even
 * after a reload. This module records that the running ccmgr has an outdated URL, and
 * advises a restart. That is left to the administrator, because it ends logins.
 */
#ifndef CMONHA_HOST_WEB_UI_RESTART_H
#define CMONHA_HOST_WEB_UI_RESTART_H

#include <jansson.h>
#include <sys/types.h>

/*
 * Records that the URL was changed while ccmgr ran as process `pid`, and logs the
 * advice, unless that process has started with the URL `after`.
 */
void web_ui_restart_record(
    const char *root, pid_t pid, const char *before, const char *after);

/* Removes the record of a process that has ended, before its PID is used again. */
void web_ui_restart_prune(const char *root);

/* Adds a note while the recorded process runs. This needs no privileges. */
void web_ui_restart_note(const char *root, json_t *notes);

#endif
