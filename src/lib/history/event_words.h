/*
 * Defines the kinds of event in the cluster's history, and the causes of an outage. An
 * "event" is a JSON record of one change that a node has seen or made
 * (host/event_log.h). An "outage" is a time in which users could not use
 * ClusterControl, and is stored as an event too. This module converts between the enums
 * below and their names in the stored JSON, and makes the sentences that users read,
 * such as "cc2 took the virtual IP". It does no I/O.
 */
#ifndef CMONHA_HISTORY_EVENT_WORDS_H
#define CMONHA_HISTORY_EVENT_WORDS_H

#include <jansson.h>
#include <time.h>

#include "base/text.h"

/*
 * Keep the order of the kinds, because the code tests for ranges of them. Those before
 * EVENT_OUTAGE are recorded by the watcher, our root daemon on each node that steers
 * keepalived.
 */
enum event_kind {
	/* The watcher of a node has started. */
	EVENT_STARTED,
	/*
	 * There is another leader, or none. The leader is the node whose daemon cmon
	 * ClusterControl has elected to serve the data; this is unrelated to VRRP.
	 */
	EVENT_LEADER,
	/* A node has stopped answering, or answers again. */
	EVENT_NODE_LOST,
	EVENT_NODE_BACK,
	/* A node has taken the virtual IP, or has given it up. */
	EVENT_ADDRESS_TAKEN,
	EVENT_ADDRESS_RELEASED,
	/*
	 * Where an external load balancer replaces the virtual IP, a node's HAProxy has
	 * begun or ceased to accept users from that load balancer.
	 */
	EVENT_PROXY_IN,
	EVENT_PROXY_OUT,
	/* The configuration has given a node another name, or no longer lists it. */
	EVENT_RENAMED,
	EVENT_REMOVED,
	/* An outage has ended. */
	EVENT_OUTAGE,
	/*
	 * The kinds from here to EVENT_APPLY_FAILED are recorded by the commands of
	 * cmonha-ui. A "drain" moves the users off a node for its maintenance, and an
	 * "undrain" ends that.
	 */
	EVENT_DRAIN,
	EVENT_UNDRAIN,
	/* A configuration was installed, was rolled back, or could not be installed. */
	EVENT_APPLY,
	EVENT_ROLLBACK,
	EVENT_APPLY_FAILED,
	/* A day had too many records, and some of them were dropped (records.h). */
	EVENT_OVERFLOW,
	/* This stands for any kind that only a later release knows. */
	EVENT_OTHER,
};

/*
 * Why users were not served. Each value is one bit, and an outage has a mask of them.
 */
enum outage_cause {
	/* The nodes were not running. */
	OUTAGE_DOWN = 1,
	/* No node had the virtual IP. */
	OUTAGE_NO_HOLDER = 2,
	/* No cmon provided the data. */
	OUTAGE_NO_LEADER = 4,
	/* ClusterControl's web server, the "web UI", did not answer. */
	OUTAGE_NO_SERVER = 8,
	/* A node had the virtual IP, but accepted no connections there. */
	OUTAGE_UNREACHABLE = 16,
	/* No HAProxy accepted users from the external load balancer. */
	OUTAGE_NO_PROXY = 32,
};

/* Returns the kind that the event's field `kind` names, or else EVENT_OTHER. */
enum event_kind event_words_find_kind(const json_t *event);

/*
 * These functions convert the field `causes` of an event to a mask of enum
 * outage_cause, and such a mask to a new JSON array.
 */
unsigned event_words_find_causes(const json_t *event);
json_t *event_words_list_causes(unsigned set);

/* Appends a mask of causes, as in "there was no leader, no web UI answered". */
void event_words_add_causes(struct text *text, unsigned set);

/* Appends a duration, as in "42 s", "5 min 3 s", "3 h 20 min" or "12 days". */
void event_words_add_duration(struct text *text, json_int_t milliseconds);

/*
 * Describes a moment for a status page, in three fields of `object`. The moment is
 * `second` since the Epoch, and lies `ago` milliseconds in the past. The field
 * `machine` gets it in ISO 8601, `people` as a readable time in UTC, and `duration`
 * gets `ago` in words.
 */
void event_words_set_time(json_t *object, time_t second, json_int_t ago);

/*
 * Appends the sentence for an event, without a full stop. The event may be of a kind
 * that only a later release knows.
 */
void event_words_add(struct text *text, const json_t *event);

#endif
