/*
 * A query and judgement of the cluster in a thread of its own, so that its owner never
 * waits for a node. Owns the thread, which runs only when it is asked for, and the
 * latest judgement: all clients of a second cost the nodes no more than one does.
 */
#ifndef CMONHA_OVERVIEW_SURVEY_H
#define CMONHA_OVERVIEW_SURVEY_H

#include <jansson.h>
#include <pthread.h>

#include "base/clock.h"
#include "cluster/cluster.h"

struct survey;

/* What is surveyed: the object of judgement.h, or that of reach.h. */
typedef json_t *survey_finder(const struct survey *survey);
survey_finder survey_nodes, survey_ports;

struct survey {
	survey_finder *find;
	const struct node *self;       /* NULL: this host is no node */
	const struct cluster *cluster; /* must outlive the survey */
	int ready;                     /* eventfd: survey_update() is due */
	int stop;                      /* eventfd: ends a query */
	bool running;
	pthread_t thread; /* of one query; inherits the signal mask */
	json_t *judged;   /* by `find`; NULL: none yet */
	clock_ms_t made;
	int64_t second; /* the same by the wall clock, since the Epoch */
};

void survey_init(struct survey *survey, survey_finder *find,
    const struct cluster *cluster, const struct node *self);
/* Does not wait for the nodes. */
void survey_clear(struct survey *survey);

/* Whether no new query is needed. */
bool survey_is_fresh(const struct survey *survey);
/* Begins a query unless one runs; and takes its result. */
void survey_request(struct survey *survey);
void survey_update(struct survey *survey);

/* The latest; NULL if there is none, or it is too old to be shown. */
const json_t *survey_judgement(const struct survey *survey);

#endif
