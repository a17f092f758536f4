/*
 * The kinds of, and the sentences for, the events of host/event_log.h. The module is
 * pure.
 */
#ifndef CMONHA_HISTORY_EVENT_WORDS_H
#define CMONHA_HISTORY_EVENT_WORDS_H

#include <jansson.h>
#include <time.h>

#include "base/text.h"

enum event_kind {
	EVENT_STARTED,
	EVENT_LEADER,
	EVENT_NODE_LOST,
	EVENT_NODE_BACK,
	EVENT_ADDRESS_TAKEN,
	EVENT_ADDRESS_RELEASED,
	EVENT_PROXY_IN,
	EVENT_PROXY_OUT,
	EVENT_RENAMED,
	EVENT_REMOVED,
	EVENT_OUTAGE,
	/* These are recorded by commands. */
	EVENT_DRAIN,
	EVENT_UNDRAIN,
	EVENT_APPLY,
	EVENT_ROLLBACK,
	EVENT_APPLY_FAILED,
	EVENT_OVERFLOW, /* added by the archive; see records.h */
	EVENT_OTHER,    /* a kind from a later version */
};

enum outage_cause {
	OUTAGE_DOWN = 1, /* the nodes did not run */
	OUTAGE_NO_HOLDER = 2,
	OUTAGE_NO_LEADER = 4,
	OUTAGE_NO_SERVER = 8,
	OUTAGE_UNREACHABLE = 16,
	OUTAGE_NO_PROXY = 32, /* behind a load balancer */
};

enum event_kind event_words_find_kind(const json_t *event);

/* These convert the member `causes` to a set, and a set to a new array. */
unsigned event_words_find_causes(const json_t *event);
json_t *event_words_list_causes(unsigned set);

/* Appends "there was no leader, no web UI answered". */
void event_words_add_causes(struct text *text, unsigned set);

/* Appends "42 s", "5 min 3 s", "3 h 20 min" or "12 days". */
void event_words_add_duration(struct text *text, json_int_t milliseconds);

/*
 * Adds a moment in words. The members `machine` (ISO 8601) and `people` show `second`,
 * which counts from the Epoch, in UTC. `duration` shows `ago`, which is in
 * milliseconds.
 */
void event_words_set_time(json_t *object, time_t second, json_int_t ago);

/* Appends a sentence without a full stop, also for a kind of a later version. */
void event_words_add(struct text *text, const json_t *event);

#endif
