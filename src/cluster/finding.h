/*
 * What is wrong with a file, a node or the cluster, as check, apply, status, pages,
 * metrics and alerts have it: one record for each finding, whose kind is a row of one
 * table. The row says how bad it is, what to do, and from which other kinds it follows,
 * so that one cause is one finding.
 */
#ifndef CMONHA_CLUSTER_FINDING_H
#define CMONHA_CLUSTER_FINDING_H

#include <jansson.h>

#include "base/text.h"

/* These values are also the exit statuses of a monitoring plugin. */
enum severity { SEVERITY_OK, SEVERITY_WARNING, SEVERITY_CRITICAL };

/* "ok", "warning", "critical". */
const char *severity_name(enum severity severity);

/*
 * Appends {kind, severity, text, remedy} and returns it: a sentence without a full
 * stop, and what to do, which is missing if the sentence says it. A remedy that is
 * given replaces the row's.
 */
json_t *finding_add(json_t *findings, const char *kind, const char *remedy,
    const char *format, ...) PRINTF_LIKE(4, 5);

/* Appends those of the other list, another program's, whose kinds this one lacks. */
void findings_add_missing(json_t *findings, const json_t *others);

size_t findings_count(const json_t *findings, const char *kind);

/* Whether the finding follows from one of the list. */
bool findings_explain(const json_t *findings, const json_t *finding);

/* Puts causes first, and removes what follows from another finding of the list. */
void findings_settle(json_t *findings);

/* Findings of earlier versions name no severity, and count as warnings. */
enum severity finding_severity(const json_t *finding);

/* "SENTENCE: REMEDY". Allocated; the caller frees it. */
char *finding_format(const json_t *finding);

/* The kinds that cmonhachk reports, one after the other; NULL after the last one. */
const char *finding_kind(size_t index);

#endif
