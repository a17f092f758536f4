/*
 * The cluster file in force, as the watcher needs it: it changes without watch.conf.
 */
#ifndef CMONHA_WATCH_APPLIED_H
#define CMONHA_WATCH_APPLIED_H

#include <time.h>

#include "cluster/cluster.h"

/* Zeroed at first. */
struct applied {
	struct cluster cluster;
	const struct node *self; /* NULL: not known */
	int asked_port;          /* see cluster/former.h */
	struct timespec stamp;
};

/* Reads it again if it may have changed; cheap otherwise. */
void applied_follow(struct applied *applied);

#endif
