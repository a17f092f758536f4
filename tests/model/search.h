/*
 * Visits every state of a model, breadth first, and finds for each situation the
 * shortest path to it and how long it can last if nothing further happens. Knows
 * nothing of what is modelled.
 */
#ifndef CMONHA_MODEL_SEARCH_H
#define CMONHA_MODEL_SEARCH_H

#include <stdbool.h>
#include <stddef.h>

#include "base/text.h"

#define NODES 3

/* Special bounds that are not durations. */
#define FORBIDDEN      0
#define WITH_ITS_CAUSE (-1)

/*
 * A situation in which the cluster is not as it should be. Number 0 means all is well.
 */
struct situation {
	const char *name;
	int bound; /* in milliseconds */
};

struct model {
	size_t size; /* of a state; equal states have equal bytes */
	int tick;    /* milliseconds that step 0 lets pass; the others take no time */
	int steps;
	const struct situation *situations;
	int situation_count;
	/* Sets a scenario's first state. Returns its name, or NULL after the last. */
	const char *(*begin)(void *state, int scenario);
	bool (*is_possible)(const void *state, int step);
	void (*step)(void *state, int step);
	int (*judge)(const void *state);
	void (*name_step)(const void *state, int step, struct text *name);
	void (*name_state)(const void *state, struct text *name);
};

/*
 * Names a step by a command of tests/lab/lab, in which "@" is the node, "#" its number,
 * and "+" the next node.
 */
void search_name_command(struct text *name, const char *command, int node);

/*
 * The main() of a model. Fails if a situation is forbidden, outlasts its bound, or is
 * allowed for and never found.
 */
int search_main(const struct model *searched, int argc, char **argv);

#endif
