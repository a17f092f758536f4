/*
 * Who leads, since when, and who did before, by the nodes' checks. Every watcher keeps
 * that, since the one node that would know best is often the one that has just failed.
 * For the same reason it remembers which other nodes are drained. Once a second it asks
 * every node, and so also learns whether its own check answers. Never waits.
 */
#ifndef CMONHA_WATCH_LEADERSHIP_H
#define CMONHA_WATCH_LEADERSHIP_H

#include <jansson.h>
#include <time.h>

#include "base/clock.h"
#include "cluster/cluster.h"

/* Questions without a yes until a leader is none: sooner than CMON elects another. */
#define LEADERSHIP_PATIENCE 2

struct leadership {
	char name[NAME_LENGTH + 1];   /* "": no leader */
	char before[NAME_LENGTH + 1]; /* "": not known */
	time_t since;
	int unconfirmed; /* questions since its last yes */
	bool lacks_ui;   /* why its last answer was no yes */
	bool is_open;    /* another node may be found to lead */
	int own_silence; /* questions in a row that this node's check left unanswered */
	int silences[NODES_MAX]; /* the same by node, with the open question */
	size_t own;              /* the number of this node */
	bool needs_s9s;          /* by the last answer of its check */
	json_t *drains;          /* the end of each drain that is known, by node */
	int events;              /* epoll(7): leadership_read() is due */
	int sockets[NODES_MAX];  /* by node; -1: no question is open */
};

/* Goes on from the report of an earlier watcher, or NULL. */
void leadership_open(struct leadership *leadership, const json_t *report);

/* Once a second, from the address of `self`, at that port of the checks. */
void leadership_ask(struct leadership *leadership, const struct cluster *cluster,
    const struct node *self, int port);

/* Takes the answers that have come. Returns whether another node leads, or none. */
bool leadership_read(struct leadership *leadership, const struct cluster *cluster);

/* Keeps the leader if a new cluster file gives its address another name. */
void leadership_follow_rename(struct leadership *leadership,
    const struct cluster *before, const struct cluster *after);

/* {name, since, before}, each null if there is none; for json_decref(). */
json_t *leadership_report(const struct leadership *leadership);

/* A new array with the names of the other nodes whose drain has not ended. */
json_t *leadership_list_drained(const struct leadership *leadership);

#endif
