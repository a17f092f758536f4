/*
 * What users went through in a period, by a chronicle (chronicle.h). Pure.
 */
#ifndef CMONHA_HISTORY_AVAILABILITY_H
#define CMONHA_HISTORY_AVAILABILITY_H

#include <jansson.h>

#include "base/text.h"

/* The page and the metrics have these periods. The last one has no name. */
extern const struct period {
	const char *name;
	int64_t length;
} periods[];

/* A day, unless it is the name of another. */
const struct period *period_find(const char *name);

/* Times are milliseconds since the Epoch. */
struct review {
	const json_t *chronicle; /* NULL: nothing is recorded */
	int64_t since, until;    /* `since` 0: from the oldest record on */
	int64_t
	    unknown_since; /* the chronicle is outdated from then on; 0: it is not */
	const char *cause; /* explains an outage that lasts; may be NULL */
};

/* When the part of the period begins that has records; its end if there is none. */
int64_t review_known_since(const struct review *review);

/* Returns when that part ends. */
int64_t review_known_until(const struct review *review);

/*
 * Returns {since_ms, until_ms, unknown_ms, percent, outages, outage_ms, planned_ms,
 * longest_ms, known_since_ms, overflowed_days} for json_decref(), as cmonha-ui(8)
 * documents it.
 */
json_t *availability_make(const struct review *review);

/* Appends "99.97 %" or "unknown"; and "2 outages, 26 s in all, the longest 20 s". */
void availability_add_percent(struct text *text, const json_t *availability);
void availability_add_outages(struct text *text, const json_t *availability);

/* Appends a sentence, with a newline, on gaps in the measurement and on each day that
 * has overflowed. */
void availability_add_gaps(struct text *text, const json_t *availability);

/* A new array of the incidents of the period, with `ongoing`; the latest `most`. */
json_t *availability_list_incidents(const struct review *review, size_t most);

/* Appends the downtime of an incident: "6 s", "5 s (planned)", "none" or "unknown". */
void availability_add_wait(struct text *text, const json_t *incident);

#endif
