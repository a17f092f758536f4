/*
 * Computes from an analysis (analysis.h) how users were served in a period. The module
 * is pure.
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

/* Returns the period of that name, or the day if there is none. */
const struct period *period_find(const char *name);

/* Times are milliseconds since the Epoch. */
struct time_range {
	const json_t *analysis; /* NULL: nothing is recorded */
	int64_t since, until;   /* `since` 0: from the oldest record on */
	int64_t unknown_since;  /* when the analysis became outdated, or 0 */
	const char *cause;      /* explains an outage that lasts; may be NULL */
};

/*
 * Returns when the recorded part of the period begins, or the period's end if nothing
 * is recorded.
 */
int64_t time_range_known_since(const struct time_range *range);

/* Returns when the recorded part of the period ends. */
int64_t time_range_known_until(const struct time_range *range);

/*
 * Returns {since_ms, until_ms, unknown_ms, percent, outages, outage_ms, planned_ms,
 * longest_ms, known_since_ms, overflowed_days} for json_decref(), as cmonha-ui(8)
 * documents it.
 */
json_t *availability_make(const struct time_range *range);

/*
 * The first appends "99.97 %" or "unknown". The second appends a text such as "2
 * outages, 26 s in all, the longest 20 s".
 */
void availability_add_percent(struct text *text, const json_t *availability);
void availability_add_outages(struct text *text, const json_t *availability);

/*
 * Appends a sentence, with a newline, on gaps in the measurement and on each day that
 * has overflowed.
 */
void availability_add_gaps(struct text *text, const json_t *availability);

/* Returns a new array of the period's latest `most` incidents. */
json_t *availability_list_incidents(const struct time_range *range, size_t most);

/* Appends the downtime of an incident: "6 s", "5 s (planned)", "none" or "unknown". */
void availability_add_wait(struct text *text, const json_t *incident);

#endif
