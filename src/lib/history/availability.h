/*
 * Computes for how much of a time range users could use ClusterControl, and puts that
 * into words for the cluster's status page and the command `cmonha-ui history`. The
 * input is an "analysis" (analysis.h): a JSON object that lists the outages, which the
 * nodes have found by sending test requests through the virtual IP.
 *
 * Subtracting the outages from the whole range is not enough, because that would count
 * time which no node has measured as available. So the percentage covers only the time
 * with a known result, and the rest is reported as unknown.
 *
 * For example, the range is the last 24 hours, but cc1, cc2 and cc3 were installed only
 * 20 hours ago, and have had one outage of 72 s since. The availability is then 99.9 %
 * of those 20 hours, and 4 hours are unknown. An outage is "planned" if announced
 * maintenance of a node has caused it. Planned outages lower the percentage too, and
 * are also reported separately.
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_AVAILABILITY_H
#define CMONHA_HISTORY_AVAILABILITY_H

#include <jansson.h>

#include "base/text.h"

/*
 * The status page and the metrics report on the last hour, day, week and month. The
 * lengths are milliseconds, and an entry without a name ends the array.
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
	/*
	 * These are the beginning and the end of the range. If `since` is 0, the range
	 * begins with the oldest record.
	 */
	int64_t since, until;
	/*
	 * The range counts as unknown from this time on, because the daemon that
	 * updates the analysis has stopped or fallen behind. It is 0 if the analysis is
	 * up to date.
	 */
	int64_t unknown_since;
	/*
	 * This sentence is shown as the cause of an ongoing outage that no recorded
	 * incident explains. With NULL, a general sentence is shown.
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
 * Computes the figures of the range. Returns {since_ms, until_ms, unknown_ms, percent,
 * outages, outage_ms, planned_ms, longest_ms, known_since_ms, overflowed_days} for
 * json_decref(), as status.schema.json documents it.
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
 * Appends a line for each caveat that applies to the figures: the test requests bypass
 * an external load balancer, no node could judge a part of the range, or a day had more
 * records than the nodes keep (records.h).
 */
void availability_add_gaps(struct text *text, const json_t *availability);

/*
 * Returns a new array of at most `most` incidents in the range; those without downtime
 * are left out first. An incident is a
 * group of related events, such as the loss of a node and the failover after it, with
 * at most one outage (incident.h). An ongoing outage is added to the incident that has
 * caused it. If there is none, the outage is appended as one more incident.
 */
json_t *availability_list_incidents(const struct time_range *range, size_t most);

/*
 * Appends the length of the outage of an incident from that array: "6 s", "5 s
 * (planned)", "none" or "unknown".
 */
void availability_add_wait(struct text *text, const json_t *incident);

#endif
