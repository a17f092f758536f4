/*
 * For how long nobody was served, as one node sees it. Users are served while a node
 * has the virtual IP, a controller has the cluster's data, and HAProxy has a server.
 * Every proxy keeps track, because the one that ends an outage was often a backup when
 * it began. Pure; times are those of clock_now().
 */
#ifndef CMONHA_WATCH_OUTAGE_H
#define CMONHA_WATCH_OUTAGE_H

#include <stdbool.h>

#include "base/clock.h"
#include "history/event_words.h"

/* The leader is asked for once a second, so a shorter one may not have been any. */
#define OUTAGE_SHORTEST_MS 1500

/* A loss is noticed late, so each `until` says how long the last good sign counts. */
struct outage_facts {
	clock_ms_t now;
	bool is_active;
	clock_ms_t holder_until; /* of another node's advertisement */
	bool has_data;
	clock_ms_t data_until;
	bool has_server;
};

/* Zeroed at first. */
struct outage {
	bool was_served;         /* ever; otherwise the service has yet to begin */
	clock_ms_t served_until; /* may be negative: before this boot */
	unsigned causes;         /* of the outage that lasts; 0: users are served */
	bool was_active;
};

/*
 * To be called after every event. If an outage ends now for this node, returns its
 * causes and sets `*length`; otherwise returns 0.
 */
unsigned outage_judge(
    struct outage *outage, const struct outage_facts *facts, clock_ms_t *length);

#endif
