/*
 * Decides from the measurements of all nodes whether users were served at one moment.
 * This file also defines the "span", in which measurements are stored: a stretch of
 * time in which all requests of one node had the same result (measurement/samples.h).
 *
 * Each node sends requests through the virtual IP, but no node sits where the users do.
 * The "holder", which is the node that has the virtual IP, reaches it without crossing
 * the network. Another node may be blocked by a firewall that lets users in, or may be
 * cut off. A majority vote would therefore report outages that no user has had. So a
 * result also says how much it proves, and the first of these rules that applies
 * decides:
 *
 *  1. If a request passes although the holder reports a defect of its own
 *     (failover/impairment.h), the result is "disputed". That is shown as unknown, with
 *     a warning.
 *  2. If the request of a node other than the holder passes, users are served.
 *  3. If only the holder passes, users are served unless another node fails. In that
 *     case the result is disputed, because a firewall may block only the nodes, or the
 *     users too. The same rule applies to a node that gets an answer from a web UI, but
 *     cannot ask that web UI's health check whether it has the leader's data.
 *  4. If the archive has dropped spans of that time, the result is unknown.
 *  5. There is an outage if the holder's own request fails, if a node connects and its
 *     request then fails, or if a node finds no holder. There is also an outage if two
 *     nodes cannot connect to the holder.
 *  6. If most nodes were down or cut off, there was an outage. This becomes known only
 *     when they return.
 *  7. Otherwise the result is unknown.
 *
 * Two kinds of failure do not count in rules 3 and 5. A node outside the subnet of the
 * virtual IP need not be able to connect, unless it once could. And a node that does
 * not hear most of the others may be cut off, so its failure counts only if it is a
 * holder, which may be the last node that runs.
 *
 * For example, cc1 is the holder, and at 10:00 its firewall begins to block cc3. The
 * requests of cc2 still pass, so users are served (rule 2). At 10:05 the firewall
 * blocks cc2 too, and the result is disputed (rule 3). At 10:10 cc1 loses power. cc2
 * and cc3 find no holder, which is an outage until one of them takes the address (rule
 * 5).
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_SPAN_H
#define CMONHA_HISTORY_SPAN_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* This time is far beyond any real one, and so small that no sum of two overflows. */
#define FOREVER (INT64_C(1) << 48)
/*
 * A node ends a span at this length and begins another. Only ended spans reach the
 * archives, so this limits what is lost together with a node's disk.
 */
#define SPAN_LONGEST_MS INT64_C(3600000)
/* Requests are a second apart, so a failure shorter than this proves no outage. */
#define OUTAGE_SHORTEST_MS 1500

/* This many bytes are kept of the sentence on faulty controllers (faults.h). */
#define SPAN_REASON_MAX 200

/* The result of one node's requests. Some code relies on the order of the values. */
enum span_result {
	/* There is no span, or its record is invalid. */
	SPAN_NONE,
	/* A web UI with the leader's data has answered, and this node is no holder. */
	SPAN_PASSED,
	/* The holder's own request has passed, without crossing the network. */
	SPAN_PASSED_LOCALLY,
	/* A web UI has answered, but this node cannot ask whether it had the data. */
	SPAN_ANSWERED,
	/* The request has passed while the holder's watcher knew of a defect. */
	SPAN_DOUBTED,
	/* The request has failed, and a user's request would have failed too. */
	SPAN_FAILED,
	/* The request has failed after connecting to another node, the holder. */
	SPAN_REJECTED,
	/* This node hears the holder and should be able to connect, but cannot. */
	SPAN_UNREACHABLE,
	/* This node cannot connect, but is outside the subnet and never could. */
	SPAN_BARRED,
	/* The request has failed on a node that is no holder, and may be cut off. */
	SPAN_ISOLATED,
	/* The node's machine was not running (measurement/checkpoint.h). */
	SPAN_DOWN,
	/* The archive had no room for some spans of this time. */
	SPAN_OVERFLOW,
	/* A version that did not measure was running (inferred.h). Never stored. */
	SPAN_INFERRED_SERVICE,
	/* An outage event covers this time (inferred.h). Never stored. */
	SPAN_RECORDED_OUTAGE,
	SPAN_RESULTS,
};

/*
 * Times are milliseconds since the Epoch, by the clock that the nodes agree on
 * (measurement/cluster_clock.h). The "observer" is the node that has measured.
 */
struct span {
	int64_t begin, end;
	/* The observer's own clock was this far ahead of the agreed one. */
	int64_t offset;
	enum span_result result;
	/* This set of enum outage_cause says what the observer found wrong. */
	unsigned causes;
	/* The cluster had this many nodes. It is stored only where rule 6 needs it. */
	int nodes;
	/* This number identifies the observer in a timeline (names.h). */
	int observer;
	/* This sentence of faults.h names the faults that lasted longest, or is "". */
	char reason[SPAN_REASON_MAX];
};

struct spans {
	struct span *at;
	size_t count, capacity;
};

/* Appends a copy of the span. */
void spans_add(struct spans *spans, const struct span *span);

/* Copies `other` into `reason`, and truncates it if necessary. NULL counts as "". */
void span_set_reason(char reason[static SPAN_REASON_MAX], const char *other);

/* Returns whether a request with this result was answered, and nothing is in doubt. */
bool span_has_passed(enum span_result result);

/* Returns the span as a new record in the form of an event, dated at its end. */
json_t *span_to_json(const struct span *span, const char *observer);

/* Parses a record. The span's result is SPAN_NONE if the record is invalid. */
struct span span_from_json(const json_t *record);

enum service_level {
	USERS_UNKNOWN,
	USERS_SERVED,
	USERS_NOT_SERVED,
	/* A request has passed, but another node or a watcher contradicts that. */
	USERS_DISPUTED,
};

/*
 * Applies the rules at the top of this file. `counts` says how many nodes had each
 * result at one moment, and `nodes` is the size of the cluster.
 */
enum service_level span_judge(const int counts[static SPAN_RESULTS], int nodes);

/*
 * These functions convert a level to true, false or null, and back. A disputed level
 * becomes null, as an unknown one does.
 */
json_t *service_level_to_json(enum service_level level);
enum service_level service_level_from_json(const json_t *value);

#endif
