/*
 * Decides from the test requests of all nodes whether users were served at one moment.
 * This file also defines the "span", in which the results are stored: a stretch of time
 * in which all requests of one node had the same result (measurement/samples.h).
 *
 * The requests go to the "web UI", ClusterControl's web server, which gets its data
 * from the "leader", the elected one among ClusterControl's daemons (cmon). A request
 * "passes" if a web UI answers it, and that web UI can get the data. The requesting
 * node learns the latter from the "health check", our daemon cmonhachk on every node.
 * With each request the node asks all health checks, which also report which node has
 * the virtual IP.
 *
 * Each node sends requests through the virtual IP, but no node sits where the users do.
 * The "holder", which is the node that has the virtual IP, reaches it without crossing
 * the network. Another node may be blocked by a firewall that lets users in, or may be
 * cut off. A majority vote would therefore report outages that no user has had. So a
 * result also says how much it proves, and the first of these rules that applies
 * decides:
 *
 *  1. If a request passes although the holder reports a defect in itself, the result is
 *     "disputed", which is shown as unknown, with a warning. The holder may for example
 *     have lost its route to the users (failover/impairment.h), so that it still serves
 *     the nodes, but no user.
 *  2. If the request of a node other than the holder passes, users are served.
 *  3. If only the holder passes, users are served unless another node fails. In that
 *     case the result is disputed, because a firewall may block only the nodes, or the
 *     users too. A node may also get an answer from a web UI whose health check does
 *     not answer it. It then cannot tell whether that web UI had the data. Such an
 *     answer is weak evidence too: users are served, unless another node fails or is
 *     cut off, which makes the result disputed.
 *  4. If a day had more spans than a node keeps on disk (records.h), the result is
 *     unknown for the time of the dropped spans. This comes before rule 5, because a
 *     dropped span may have been a pass, which would outweigh the failures.
 *  5. There is an outage if the holder's own request fails, if a node connects and its
 *     request then fails, or if a node cannot connect and no health check tells it of a
 *     holder. There is also an outage if two nodes know of a holder, and cannot connect
 *     to it.
 *  6. If most nodes were down or cut off, there was an outage. This becomes known only
 *     when those nodes return, and their spans can be read.
 *  7. Otherwise the result is unknown.
 *
 * Two kinds of failure do not count as such in rules 3 and 5. First, a firewall may
 * always keep out a node that is outside the subnet of the virtual IP. So it means
 * nothing that such a node cannot connect, unless one of its earlier requests has got
 * through. Second, a node that gets no answer from most nodes may be cut off, while the
 * others serve the users. Its failure counts only if it is itself a holder: the silent
 * nodes may really be down, and users then have only this node.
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
 * A node ends a span at this length and begins another. Only ended spans are copied to
 * the other nodes, so this limits what is lost together with a node's disk.
 */
#define SPAN_LONGEST_MS INT64_C(3600000)
/*
 * A failure that is shorter than this does not count as an outage. Requests are a
 * second apart, so such a failure may be no more than one lost packet.
 */
#define OUTAGE_SHORTEST_MS 1500

/* This many bytes are kept of the sentence that names the faulty nodes (faults.h). */
#define SPAN_REASON_MAX 200

/*
 * The result of one node's requests. Keep the order, because the code tests for ranges:
 * the values from SPAN_PASSED to SPAN_ISOLATED come from a running node, those from
 * SPAN_FAILED to SPAN_UNREACHABLE are the failures of rule 5, and those up to
 * SPAN_OVERFLOW can be stored.
 */
enum span_result {
	/* There is no span, or its record is invalid. */
	SPAN_NONE,
	/* The request has passed, and this node is no holder (rule 2). */
	SPAN_PASSED,
	/*
	 * The holder's own request has passed, without crossing the network (rule 3).
	 */
	SPAN_PASSED_LOCALLY,
	/* A web UI has answered, but its health check has not (rule 3). */
	SPAN_ANSWERED,
	/* A web UI has answered while the holder reported a defect (rule 1). */
	SPAN_DOUBTED,
	/*
	 * The request has failed, and a user's request would have failed too (rule 5).
	 * For example, this node is the holder, or there is no holder, or the web UI
	 * had no data.
	 */
	SPAN_FAILED,
	/*
	 * This node has connected to another node, the holder, and then got a server
	 * error or no response. Rule 5 treats this as it does SPAN_FAILED.
	 */
	SPAN_REJECTED,
	/*
	 * This node knows of a holder and should be able to connect, but cannot. Rule 5
	 * needs two such nodes.
	 */
	SPAN_UNREACHABLE,
	/*
	 * This node cannot connect, but is outside the subnet and has never got
	 * through. No rule counts this.
	 */
	SPAN_BARRED,
	/*
	 * The request has failed on a node that is no holder, and that gets no answer
	 * from most nodes (rule 6).
	 */
	SPAN_ISOLATED,
	/* The node's machine was not running (rule 6; measurement/checkpoint.h). */
	SPAN_DOWN,
	/* Some spans of this time were dropped for lack of room (rule 4). */
	SPAN_OVERFLOW,
	/* An older release was running, which sent no test requests (inferred.h). */
	SPAN_INFERRED_SERVICE,
	/* A stored record of a whole outage covers this time (inferred.h). */
	SPAN_RECORDED_OUTAGE,
	/* This is the number of results. */
	SPAN_RESULTS,
};

/*
 * Times are milliseconds since the Epoch, by the clock that the nodes agree on
 * (measurement/cluster_clock.h). The "observer" is the node that has measured.
 */
struct span {
	/* The observer's requests had the same result between these times. */
	int64_t begin, end;
	/*
	 * The observer's own clock was this many milliseconds ahead of the agreed one.
	 */
	int64_t offset;
	/* This is the result that all requests of the span have had. */
	enum span_result result;
	/*
	 * This mask of enum outage_cause (event_words.h) says what the observer found
	 * wrong.
	 */
	unsigned causes;
	/* The cluster had this many nodes. It is stored only where rule 6 needs it. */
	int nodes;
	/* This number stands for the observer's name (names.h). */
	int observer;
	/*
	 * This sentence names the faulty nodes (faults.h), or is "". If the faults have
	 * changed during the span, it has those that lasted longest.
	 */
	char reason[SPAN_REASON_MAX];
};

/* A growing array of `count` spans, with room for `capacity`. It starts zeroed. */
struct spans {
	struct span *at;
	size_t count, capacity;
};

/* Appends a copy of the span. */
void spans_add(struct spans *spans, const struct span *span);

/* Copies `other` into `reason`, and truncates it if necessary. NULL counts as "". */
void span_set_reason(char reason[static SPAN_REASON_MAX], const char *other);

/* Returns true for SPAN_PASSED, SPAN_PASSED_LOCALLY and SPAN_ANSWERED. */
bool span_has_passed(enum span_result result);

/*
 * Returns the span as a new JSON record for storing (host/event_log.h), dated at its
 * end. `observer` is the name of the node that has measured it.
 */
json_t *span_to_json(const struct span *span, const char *observer);

/* Parses a record. The span's result is SPAN_NONE if the record is invalid. */
struct span span_from_json(const json_t *record);

/* Whether users were served at one moment, by the results of all nodes. */
enum service_level {
	USERS_UNKNOWN,
	USERS_SERVED,
	USERS_NOT_SERVED,
	/* A request has passed, but is contradicted (rules 1 and 3). */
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
