/*
 * Computes from an analysis (analysis.h) how well users were served in a time range,
 * and puts that into words for the cluster page and the command `history`.
 *
 * Subtracting the outages from the whole range is not enough, because that would count
 * time which no node has measured as available. So the percentage covers only the time
 * with a known result, and the rest is reported as unknown.
 *
 * For example, the range is the last 24 hours, but cc1, cc2 and cc3 were installed only
 * 20 hours ago, and have had one outage of 72 s since. The availability is then 99.9 %
 * of those 20 hours, and 4 hours are unknown. Planned outages lower the percentage too,
 * and are also reported separately.
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_AVAILABILITY_H
#define CMONHA_HISTORY_AVAILABILITY_H

#include <jansson.h>

#include "base/text.h"

/*
 * The page and the metrics report on the last hour, day, week and month. The lengths
 * are milliseconds, and an entry without a name ends the array.
 */
extern const struct period {
	const char *name;
	int64_t length;
} periods[];

/* Returns the period of that name, or the day if there is none. */
const struct period *period_find(const char *name);

/* A time range of an analysis. Times are milliseconds since the Epoch. */
struct time_range {
	/* This is the result of analysis_make(), or NULL if nothing is recorded. */
	const json_t *analysis;
	/* If `since` is 0, the range begins with the oldest record. */
	int64_t since, until;
	/* The analysis is outdated from this time on; 0 if it is up to date. */
	int64_t unknown_since;
	/*
	 * This sentence explains the ongoing outage, if there is one. It may be NULL.
	 */
	const char *cause;
};

/*
 * Returns when the recorded part of the range begins, or the end of the range if
 * nothing is recorded.
 */
int64_t time_range_known_since(const struct time_range *range);

/* Returns when the recorded part of the range ends. */
int64_t time_range_known_until(const struct time_range *range);

/*
 * Returns {since_ms, until_ms, unknown_ms, percent, outages, outage_ms, planned_ms,
 * longest_ms, known_since_ms, overflowed_days} for json_decref(), as cmonha-ui(8)
 * documents it.
 */
json_t *availability_make(const struct time_range *range);

/*
 * These functions put a result of availability_make() into words. The first appends a
 * text such as "99.97 %" or "unknown", and the second one such as "2 outages, 26 s in
 * all, the longest 20 s".
 */
void availability_add_percent(struct text *text, const json_t *availability);
void availability_add_outages(struct text *text, const json_t *availability);

/*
 * Appends a line for each limit of the figures: a load balancer that is not measured,
 * gaps in the measurement, and each day of which the archive has dropped records.
 */
void availability_add_gaps(struct text *text, const json_t *availability);

/*
 * Returns a new array of the latest `most` incidents in the range. An ongoing outage is
 * added to the incident that has caused it, or else as a further one.
 */
json_t *availability_list_incidents(const struct time_range *range, size_t most);

/* Appends the downtime of an incident: "6 s", "5 s (planned)", "none" or "unknown". */
void availability_add_wait(struct text *text, const json_t *incident);

#endif
