/*
 * The kinds of event that the history knows (host/event_log.h), and the causes of an
 * outage. This module converts between their names in the stored JSON and the enums
 * below, and makes the sentences that users read, such as "cc2 took the virtual IP". It
 * does no I/O.
 */
#ifndef CMONHA_HISTORY_EVENT_WORDS_H
#define CMONHA_HISTORY_EVENT_WORDS_H

#include <jansson.h>
#include <time.h>

#include "base/text.h"

/*
 * The code compares kinds by their order. Those before EVENT_DRAIN are recorded by the
 * watcher or the history service.
 */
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
	/* The kinds from here to EVENT_APPLY_FAILED are recorded by commands. */
	EVENT_DRAIN,
	EVENT_UNDRAIN,
	EVENT_APPLY,
	EVENT_ROLLBACK,
	EVENT_APPLY_FAILED,
	/*
	 * The archive adds this to a day of which it has dropped records (records.h).
	 */
	EVENT_OVERFLOW,
	/* This stands for any kind that only a later version knows. */
	EVENT_OTHER,
};

enum outage_cause {
	OUTAGE_DOWN = 1,         /* The nodes were not running. */
	OUTAGE_NO_HOLDER = 2,    /* No node had the virtual IP. */
	OUTAGE_NO_LEADER = 4,    /* No controller provided the data. */
	OUTAGE_NO_SERVER = 8,    /* No web UI answered. */
	OUTAGE_UNREACHABLE = 16, /* The virtual IP accepted no connections. */
	OUTAGE_NO_PROXY = 32,    /* Behind a load balancer, no proxy took users. */
};

enum event_kind event_words_find_kind(const json_t *event);

/*
 * These functions convert the field `causes` of an event to a set of enum outage_cause,
 * and such a set to a new JSON array.
 */
unsigned event_words_find_causes(const json_t *event);
json_t *event_words_list_causes(unsigned set);

/* Appends a set of causes, as in "there was no leader, no web UI answered". */
void event_words_add_causes(struct text *text, unsigned set);

/* Appends a duration, as in "42 s", "5 min 3 s", "3 h 20 min" or "12 days". */
void event_words_add_duration(struct text *text, json_int_t milliseconds);

/*
 * Describes a moment for a page, in three fields of `object`. The moment is `second`
 * since the Epoch, and lies `ago` milliseconds in the past. The field `machine` gets it
 * in ISO 8601, `people` as a readable time in UTC, and `duration` gets `ago`.
 */
void event_words_set_time(json_t *object, time_t second, json_int_t ago);

/*
 * Appends the sentence for an event, without a full stop. The event may be of a kind
 * that only a later version knows.
 */
void event_words_add(struct text *text, const json_t *event);

#endif
