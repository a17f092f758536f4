/* Events of several nodes, written down in seconds, for the tests of history/. */
#ifndef CMONHA_TESTS_EVENTS_H
#define CMONHA_TESTS_EVENTS_H

#include "base/member.h"
#include "history/merge.h"
#include "host/event_log.h"
#include "unit.h"

static json_t *events;

static inline void
begin(void)
{
	events = json_array();
}

static inline void
end(void)
{
	json_decref(events);
}

/* `more` has further members, with ' in place of the quotation mark. */
static inline void
add(int64_t second, const char *observer, const char *kind, const char *node,
    const char *more)
{
	AUTO_FREE char *text = format_string("{%s}", more);
	json_t *event = event_log_make(kind, node, observer);

	for (char *at = text; (at = strchr(at, '\''));)
		*at = '"';
	member_set_integer(event, "time_ms", second * 1000);
	ck_assert_int_eq(json_object_update_new(event, json_loads(text, 0, NULL)), 0);
	json_array_append_new(events, event);
}

static inline struct timeline
merge(void)
{
	struct timeline timeline = {.keeps_all = true};

	FOR_EACH_ITEM (event, events)
		timeline_add(event, &timeline);
	merge_timeline(&timeline);
	return timeline;
}

#endif
