/*
 * Formats a judgement (see overview/judgement.h) for people in a shell and for
 * monitoring.
 */
#ifndef CMONHA_CLI_CLUSTER_STATUS_H
#define CMONHA_CLI_CLUSTER_STATUS_H

#include "overview/judgement.h"

/* The last line of a report has these words during an outage. */
#define NOT_SERVED "users are NOT served"

/* Appends the line that says whether users are served, and if not, why. */
void cluster_status_add_users(struct text *text, const json_t *service);

/* Appends a table of the nodes, and the problems. */
void cluster_status_add_table(struct text *text, const json_t *judged);

/* Returns a new object for --json, in which the notes are sentences. */
json_t *cluster_status_make_json(const json_t *judged);

/* Appends one line as monitoring plugins print: the result, and performance data. */
void cluster_status_add_plugin(struct text *text, const json_t *judged);

/*
 * If the command line has --monitoring, makes every later failure end as the Monitoring
 * Plugins guidelines require: with one line and exit status 3.
 */
void cluster_status_guard_plugin(char *const words[]);

/* Appends the line "HEADING since TIME; before: NODE", if the time is known. */
void cluster_status_add_term(
    struct text *text, const char *heading, const json_t *leadership);

#endif
