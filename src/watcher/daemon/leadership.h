/*
 * Tracks which node leads, since when, and which led before, according to the nodes'
 * checks. Every watcher does so, since the node that would know best is often the one
 * that has just failed. For the same reason it remembers which other nodes are drained.
 * It queries every node once a second, and so also learns whether its own check
 * responds. No function blocks.
 */
#ifndef CMONHA_DAEMON_LEADERSHIP_H
#define CMONHA_DAEMON_LEADERSHIP_H

#include <jansson.h>
#include <time.h>

#include "base/clock.h"
#include "cluster/cluster.h"
#include "host/balancer.h"

/*
 * A leader is dropped after this many queries without confirmation, which is sooner
 * than CMON elects another.
 */
#define LEADERSHIP_PATIENCE 2

struct leadership {
	char name[NAME_LENGTH + 1];   /* "": no leader */
	char before[NAME_LENGTH + 1]; /* "": not known */
	time_t since;
	int unconfirmed; /* queries since the leader last confirmed its role */
	bool lacks_ui;   /* it did not confirm because its web UI is down */
	bool is_open;    /* another node may be found to lead */
	/*
	 * This counts the consecutive queries that this node's check has left
	 * unanswered.
	 */
	int own_silence;
	int silences[NODES_MAX];      /* the same by node, including the open query */
	bool has_answered[NODES_MAX]; /* by node, in the last leadership_read() */
	enum proxy_state proxies[NODES_MAX]; /* by node, from its last response */
	size_t own;                          /* the number of this node */
	bool needs_s9s;   /* from the last response of this node's check */
	json_t *drains;   /* each drain that is known, by node, as in host/drain.h */
	int64_t promoted; /* of this node; the caller sets it by promotion_read() */
	struct address cluster_address; /* the requests name it; see host/promotion.h */
	/* The primary that has replaced this one, also while it is silent; or "". */
	char successor[NAME_LENGTH + 1];
	/* When this epoll(7) descriptor is readable, call leadership_read(). */
	int events;
	int sockets[NODES_MAX]; /* by node; -1: no query is open */
};

/* Resumes from the report of an earlier watcher, which may be NULL. */
void leadership_open(struct leadership *leadership, const json_t *report);

/*
 * Call this once a second. It queries the checks at `port`, from the address of `self`.
 */
void leadership_ask(struct leadership *leadership, const struct cluster *cluster,
    const struct node *self, int port);

/*
 * Reads the responses that have arrived. Returns whether the leader or the set of
 * drained nodes has changed.
 */
bool leadership_read(struct leadership *leadership, const struct cluster *cluster);

/*
 * Keeps what is known of each address if a new cluster file gives it another name or
 * place. Call leadership_ask() before the next leadership_read().
 */
void leadership_follow_file(struct leadership *leadership, const struct cluster *before,
    const struct cluster *after);

/*
 * Returns a new object {name, since, before}, with null for a missing value. The caller
 * calls json_decref().
 */
json_t *leadership_report(const struct leadership *leadership);

/* Returns a new object with the other nodes' drains that have not ended, by node. */
json_t *leadership_find_drains(const struct leadership *leadership);

#endif
