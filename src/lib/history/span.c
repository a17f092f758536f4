#include "history/span.h"

#include <stdio.h>
#include <sysexits.h>

#include "base/member.h"
#include "cluster/cluster.h"
#include "history/event_words.h"

static const char *const names[] = {
    [SPAN_PASSED] = "passed",
    [SPAN_PASSED_LOCALLY] = "passed-locally",
    [SPAN_ANSWERED] = "answered",
    [SPAN_DOUBTED] = "doubted",
    [SPAN_FAILED] = "failed",
    [SPAN_REJECTED] = "rejected",
    [SPAN_UNREACHABLE] = "unreachable",
    [SPAN_BARRED] = "barred",
    [SPAN_ISOLATED] = "isolated",
    [SPAN_DOWN] = "down",
    [SPAN_OVERFLOW] = "overflow",
};

void
spans_add(struct spans *spans, const struct span *span)
{
	if (spans->count == spans->capacity) {
		size_t capacity = spans->capacity + spans->capacity / 2 + 64;
		struct span *larger =
		    reallocarray(spans->at, capacity, sizeof(*larger));

		if (!larger)
			log_fatal(EX_OSERR, "out of memory");
		spans->at = larger;
		spans->capacity = capacity;
	}
	spans->at[spans->count++] = *span;
}

void
span_set_reason(char reason[static SPAN_REASON_MAX], const char *other)
{
	snprintf(reason, SPAN_REASON_MAX, "%s", other ? other : "");
}

bool
span_has_passed(enum span_result result)
{
	return result == SPAN_PASSED || result == SPAN_PASSED_LOCALLY ||
	       result == SPAN_ANSWERED;
}

json_t *
span_to_json(const struct span *span, const char *observer)
{
	json_t *record = json_pack("{s:I, s:s, s:s, s:I}", "time_ms",
	    (json_int_t)span->end, "kind", names[span->result], "observer", observer,
	    "duration_ms", (json_int_t)(span->end - span->begin));

	if (span->causes)
		json_object_set_new(
		    record, "causes", event_words_list_causes(span->causes));
	if (*span->reason)
		member_set_string(record, "reason", span->reason);
	if (span->offset)
		member_set_integer(record, "offset_ms", span->offset);
	if (span->result == SPAN_DOWN || span->result == SPAN_ISOLATED)
		member_set_integer(record, "nodes", span->nodes);
	return record;
}

struct span
span_from_json(const json_t *record)
{
	json_int_t end = member_integer(record, "time_ms");
	json_int_t length = member_integer(record, "duration_ms");
	json_int_t offset = member_integer(record, "offset_ms");
	json_int_t nodes = member_integer(record, "nodes");
	struct span span = {0};

	if (length < 0 || length >= end || end >= FOREVER || offset <= -FOREVER ||
	    offset >= FOREVER || nodes < 0 || nodes > NODES_MAX)
		return (struct span){0};
	for (enum span_result result = SPAN_PASSED; result <= SPAN_OVERFLOW; result++)
		if (member_is(record, "kind", names[result]))
			span = (struct span){.begin = end - length,
			    .end = end,
			    .offset = offset,
			    .result = result,
			    .causes = event_words_find_causes(record),
			    .nodes = (int)nodes};
	span_set_reason(span.reason, member_text(record, "reason"));
	return span;
}

/* span.h lists the rules, and says why they are no majority vote. */
enum service_level
span_judge(const int counts[static SPAN_RESULTS], int nodes)
{
	int failures = counts[SPAN_FAILED] + counts[SPAN_REJECTED];
	int objections = failures + counts[SPAN_UNREACHABLE];

	if (counts[SPAN_DOUBTED])
		return USERS_DISPUTED;
	if (counts[SPAN_PASSED])
		return USERS_SERVED;
	if (counts[SPAN_PASSED_LOCALLY])
		return objections ? USERS_DISPUTED : USERS_SERVED;
	/*
	 * If a node is cut off, it may be the very node whose web UI has answered, and
	 * that web UI then has no data.
	 */
	if (counts[SPAN_ANSWERED])
		return objections || counts[SPAN_ISOLATED] ? USERS_DISPUTED
							   : USERS_SERVED;
	/* The archive may have dropped the very span that would refute a failure. */
	if (counts[SPAN_OVERFLOW])
		return USERS_UNKNOWN;
	if (failures || objections > 1 ||
	    counts[SPAN_DOWN] + counts[SPAN_ISOLATED] > nodes / 2)
		return USERS_NOT_SERVED;
	return USERS_UNKNOWN;
}

json_t *
service_level_to_json(enum service_level level)
{
	return level == USERS_UNKNOWN || level == USERS_DISPUTED
		   ? json_null()
		   : json_boolean(level == USERS_SERVED);
}

enum service_level
service_level_from_json(const json_t *value)
{
	if (!json_is_boolean(value))
		return USERS_UNKNOWN;
	return json_is_true(value) ? USERS_SERVED : USERS_NOT_SERVED;
}
