#include "history/phases.h"

#include "history/event_words.h"

/*
 * The nodes date the same change a little differently. So service that is shorter than
 * this does not split an outage in two.
 */
#define SERVICE_SHORTEST_MS 500

/* An edge is the moment at which a span begins (`step` is 1) or ends (-1). */
struct edge {
	int64_t time;
	const struct span *span;
	int step;
};

/*
 * This counts the spans that cover the present moment of the sweep.
 *
 * Keep `count` and `latest` in one array. With two, gcc 12.2 may address the second
 * from a base of 0 in the loop of add_evidence(), take that for a null pointer, and
 * overlook the stores that follow. The calls of that function are then dropped.
 */
struct cover {
	struct copies {
		int count;
		const struct span *latest;
	} spans[SPAN_RESULTS][OBSERVERS_MAX];
	/* This many nodes have each result. Several copies of a span count once. */
	int observers[SPAN_RESULTS];
	/* This is the size of the cluster, by the latest span that has recorded it. */
	int nodes;
	/* A request has passed at some earlier time, so the cluster is installed. */
	bool was_served;
};

static int
by_time(const void *left, const void *right)
{
	const struct edge *a = left, *b = right;

	return (a->time > b->time) - (a->time < b->time);
}

/* Moves the sweep past one edge. */
static void
cross(struct cover *cover, const struct edge *edge)
{
	const struct span *span = edge->span;
	struct copies *copies = &cover->spans[span->result][span->observer];

	cover->observers[span->result] +=
	    (copies->count + edge->step > 0) - (copies->count > 0);
	copies->count += edge->step;
	if (edge->step < 0)
		return;
	copies->latest = span;
	if (span->nodes)
		cover->nodes = span->nodes;
}

/*
 * Adds to a phase the observers, causes and reason of the covering spans with that
 * result. To a node that is cut off all others look faulty, so of several reasons the
 * shortest is kept.
 */
static void
add_evidence(const struct cover *cover, enum span_result result, struct phase *phase)
{
	for (int i = 0; cover->observers[result] && i < OBSERVERS_MAX; i++)
		if (cover->spans[result][i].count) {
			const struct span *span = cover->spans[result][i].latest;

			phase->seen_by |= UINT64_C(1) << i;
			phase->causes |= span->causes;
			if (*span->reason &&
			    (!phase->reason ||
				strlen(span->reason) < strlen(phase->reason)))
				phase->reason = span->reason;
		}
}

/*
 * Explains an outage by the nodes whose requests have failed. Only if there are none
 * does it use the nodes that were cut off or down.
 */
static void
explain_outage(const struct cover *cover, struct phase *phase)
{
	for (enum span_result result = SPAN_FAILED; result <= SPAN_UNREACHABLE;
	     result++)
		add_evidence(cover, result, phase);
	if (phase->seen_by)
		return;
	add_evidence(cover, SPAN_ISOLATED, phase);
	add_evidence(cover, SPAN_DOWN, phase);
}

/* Returns whether any node was measuring at the present moment of the sweep. */
static bool
is_measured(const struct cover *cover)
{
	for (enum span_result result = SPAN_PASSED; result < SPAN_DOWN; result++)
		if (cover->observers[result])
			return true;
	return false;
}

/*
 * Sets the level of the time between two edges. The spans that stand for events
 * (inferred.h) count only where the measurements leave the level open.
 */
static void
judge(struct cover *cover, struct phase *phase)
{
	phase->ran_until = is_measured(cover) ? phase->end : phase->begin;
	phase->level = span_judge(cover->observers, cover->nodes);
	cover->was_served |=
	    phase->level == USERS_SERVED || phase->level == USERS_DISPUTED;
	if (!cover->was_served)
		phase->level = USERS_UNKNOWN;
	if (phase->level == USERS_NOT_SERVED)
		explain_outage(cover, phase);
	if (phase->level == USERS_SERVED || phase->level == USERS_NOT_SERVED)
		return;
	add_evidence(cover, SPAN_RECORDED_OUTAGE, phase);
	if (phase->seen_by)
		phase->level = USERS_NOT_SERVED;
	else if (cover->observers[SPAN_INFERRED_SERVICE] && !is_measured(cover))
		phase->level = USERS_SERVED;
}

/* Appends a phase, or lengthens the last one if that has the same level. */
static void
append(struct phases *phases, struct phase phase)
{
	struct phase *last = phases->count ? &phases->at[phases->count - 1] : NULL;

	if (last && last->level == phase.level) {
		if (last->ran_until == last->end)
			last->ran_until = phase.ran_until;
		last->end = phase.end;
		last->causes |= phase.causes;
		if (phase.reason_ms > last->reason_ms) {
			last->reason = phase.reason;
			last->reason_ms = phase.reason_ms;
		}
		last->seen_by |= phase.seen_by;
	} else if (last || phase.level != USERS_UNKNOWN) {
		phases->at[phases->count++] = phase;
	}
}

/*
 * Turns each disputed phase into a served or an unknown one. The nodes measure in
 * turns, so they contradict each other for a moment at both ends of an outage. Such a
 * short dispute counts as served.
 */
static void
settle_disputes(struct phases *phases)
{
	struct phases kept = {.at = phases->at};

	FOR_EACH_IN (phase, phases) {
		if (phase->level == USERS_DISPUTED)
			phase->level = phase->end - phase->begin < OUTAGE_SHORTEST_MS
					   ? USERS_SERVED
					   : USERS_UNKNOWN;
		append(&kept, *phase);
	}
	*phases = kept;
}

/* Merges each phase of `level` that is shorter than `shortest` into its predecessor. */
static void
drop_short(struct phases *phases, enum service_level level, int64_t shortest)
{
	struct phases kept = {.at = phases->at};

	FOR_EACH_IN (phase, phases) {
		if (kept.count && phase->level == level &&
		    phase->end - phase->begin < shortest)
			phase->level = kept.at[kept.count - 1].level;
		append(&kept, *phase);
	}
	*phases = kept;
}

struct phases
phases_find(const struct spans *spans)
{
	size_t room = 2 * spans->count + 1, count = 0;
	AUTO_FREE struct edge *edges = allocate(room * sizeof(*edges));
	struct phases phases = {.at = allocate(room * sizeof(*phases.at))};
	struct cover cover = {.nodes = OBSERVERS_MAX};

	FOR_EACH_IN (span, spans)
		if (span->begin < span->end) {
			edges[count++] = (struct edge){span->begin, span, 1};
			edges[count++] = (struct edge){span->end, span, -1};
		}
	qsort(edges, count, sizeof(*edges), by_time);
	edges[count].time = FOREVER;
	FOR_EACH (edge, edges, count) {
		struct phase phase = {.begin = edge->time, .end = edge[1].time};

		cross(&cover, edge);
		if (phase.begin >= phase.end)
			continue;
		judge(&cover, &phase);
		/*
		 * Downtime competes with the reasons, so that a fault that is seen
		 * briefly while nodes stop or start does not explain it.
		 */
		if (phase.reason || phase.causes & OUTAGE_DOWN)
			phase.reason_ms = phase.end - phase.begin;
		append(&phases, phase);
	}
	settle_disputes(&phases);
	drop_short(&phases, USERS_UNKNOWN, OUTAGE_SHORTEST_MS);
	drop_short(&phases, USERS_SERVED, SERVICE_SHORTEST_MS);
	drop_short(&phases, USERS_NOT_SERVED, OUTAGE_SHORTEST_MS);
	return phases;
}
