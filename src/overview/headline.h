/*
 * The answer to "can users work?", by what the nodes report. The first line of status
 * --cluster and both pages have it from here. Pure.
 */
#ifndef CMONHA_OVERVIEW_HEADLINE_H
#define CMONHA_OVERVIEW_HEADLINE_H

#include "history/availability.h"
#include "overview/query.h"

/*
 * {served, since_ms, cause, text, url} for json_decref(). The first two are null if
 * they are not known, and the next two if users are served. `text` is a sentence of
 * ours that everybody may read. `findings` are those of judgement_find().
 */
json_t *headline_find(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const json_t *findings);

/* Whether every controller answers, and says that it follows. */
bool headline_all_follow(
    const struct cluster *cluster, const struct answer answers[static NODES_MAX]);

/* Tells a review of the outage that lasts, if the headline knows when it began. */
void headline_complete_review(const json_t *headline, struct review *review);

#endif
