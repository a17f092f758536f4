/*
 * The history of the cluster: the events of all nodes (host/event_log.h) as one list.
 * Pure. Months of events fit the watcher's memory, since they are not kept as JSON.
 */
#ifndef CMONHA_HISTORY_TIMELINE_H
#define CMONHA_HISTORY_TIMELINE_H

#include "history/event_words.h"

/* Events that name further nodes are ignored. */
#define TIMELINE_NAMES_MAX 64
#define NOBODY             (-1)

/* A bit for each name of a timeline. */
typedef uint64_t node_set;
#define NODE_BIT(node) (UINT64_C(1) << (node))

/* Times are milliseconds since the Epoch, and 0 if the event has none. */
struct event {
	int64_t time, duration;
	int64_t served_since, served_until; /* as its observer knew */
	enum event_kind kind;
	unsigned causes;    /* of an outage */
	int node, observer; /* places in `names`; the first may be NOBODY */
	node_set seen_by;
	size_t number; /* in the order of arrival */
	char *source;  /* its JSON, if that is kept */
};

/* Zeroed at first, but for `keeps_all`. */
struct timeline {
	bool keeps_all; /* every source, and not only those of commands */
	struct event *at;
	size_t count, capacity;
	char *names[TIMELINE_NAMES_MAX];
	int name_count;
};

void timeline_free(struct timeline *timeline);

/* Of any node, in any order, any number of times. `context` is the timeline. */
void timeline_add(json_t *event, void *context);

/*
 * Once, after the last of them. It sorts the events, the oldest first. What several
 * nodes have seen becomes one event. An outage is cut to the time in which no other
 * node is known to have served, and outages that overlap become one.
 */
void timeline_merge(struct timeline *timeline);

/*
 * A new array of the merged events from that time on, which needs `keeps_all`. Each
 * has `seen_by` in place of `observer`, and `text`, a sentence; all is printable.
 */
json_t *timeline_list(const struct timeline *timeline, int64_t since);

/* Appends the names of these nodes as a list. */
void
timeline_add_names(struct text *text, const struct timeline *timeline, node_set set);

#endif
