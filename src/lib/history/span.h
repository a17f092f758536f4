/*
 * A span is a stretch of time in which all measurements of one node had the same
 * result. This file has its stored form, and the rule that combines the nodes' results.
 * The module is pure.
 *
 * The first of these rules that applies combines the results:
 *
 * 1. If requests pass although the holder has a defect, they are disputed.
 * 2. If a node without the virtual IP passes, users are served.
 * 3. If only the holder passes, or a node that cannot ask the health check of the web
 *    UI's node, users are served unless another node fails. Then they are disputed,
 *    because a firewall may bar only the nodes or the users too. A node outside the
 *    subnet of the virtual IP need not be able to connect, unless it once could.
 * 4. If a node fails that has the virtual IP, that has connected to it, or that finds
 *    no holder, there is an outage. The same holds if two nodes cannot connect. A node
 *    that does not hear most of the others may be cut off, so its failure counts only
 *    if it is a holder: it may also be the last node that runs.
 * 5. If most nodes were down or cut off, there was an outage. This becomes known when
 *    they return.
 * 6. Otherwise the result is unknown.
 */
#ifndef CMONHA_HISTORY_SPAN_H
#define CMONHA_HISTORY_SPAN_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* This time is far beyond any real one, and so small that no sum of two overflows. */
#define FOREVER (INT64_C(1) << 48)
/* A node ends a span at this length, so that little is lost together with its disk. */
#define SPAN_LONGEST_MS INT64_C(3600000)
/* Requests are a second apart, so a shorter outage may not have been one. */
#define OUTAGE_SHORTEST_MS 1500

/* Bytes of what faults.h says of an outage. */
#define SPAN_REASON_MAX 200

/* The holder is the node that has the virtual IP. */
enum span_result {
	SPAN_NONE,
	SPAN_PASSED,
	/* The holder's own request does not cross the network, so it proves less. */
	SPAN_PASSED_LOCALLY,
	/* A web UI has answered, but this node cannot ask whether it had the data. */
	SPAN_ANSWERED,
	/* The request has passed while the holder's watcher knew of a defect. */
	SPAN_DOUBTED,
	SPAN_FAILED,
	/* These two come from a node that hears the holder, and should get through. */
	SPAN_REJECTED,
	SPAN_UNREACHABLE,
	/* The node cannot connect, but nothing suggests that users cannot. */
	SPAN_BARRED,
	/* The request failed on a node that is no holder, and may have been cut off. */
	SPAN_ISOLATED,
	SPAN_DOWN,
	/* The archive had no room for some spans of this time. */
	SPAN_OVERFLOW,
	/* The last two are never stored. They stand for events, see inferred.h. */
	SPAN_INFERRED_SERVICE,
	SPAN_RECORDED_OUTAGE,
	SPAN_RESULTS,
};

/* Times are milliseconds since the Epoch by the clock that the nodes agree on. */
struct span {
	int64_t begin, end;
	int64_t offset; /* how far the observer's own clock was ahead of that one */
	enum span_result result;
	unsigned causes; /* a set of enum outage_cause */
	int nodes;       /* how many nodes the cluster had, where that matters */
	int observer;    /* the observer, in the names of a timeline */
	char reason[SPAN_REASON_MAX]; /* the faults that lasted longest, or "" */
};

struct spans {
	struct span *at;
	size_t count, capacity;
};

void spans_add(struct spans *spans, const struct span *span);

/* `other` may be NULL, and is cut if it is too long. */
void span_set_reason(char reason[static SPAN_REASON_MAX], const char *other);

bool span_has_passed(enum span_result result);

/* Returns a new record in the form of an event, dated at the end of the span. */
json_t *span_to_json(const struct span *span, const char *observer);

/* The result is SPAN_NONE if the record is not a valid span. */
struct span span_from_json(const json_t *record);

enum service_level {
	USERS_UNKNOWN,
	USERS_SERVED,
	USERS_NOT_SERVED,
	/* A pass is contradicted. This is shown as unknown, with a warning. */
	USERS_DISPUTED,
};

/* `counts` says how many of the cluster's `nodes` had each result at one moment. */
enum service_level span_judge(const int counts[static SPAN_RESULTS], int nodes);

/* Converts to true, false or null, and back. */
json_t *service_level_to_json(enum service_level level);
enum service_level service_level_from_json(const json_t *value);

#endif
