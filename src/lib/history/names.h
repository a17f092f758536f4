/*
 * The names of the nodes in a timeline. Months of records may have any number of them,
 * whereas sets of nodes have a bit for each. So a name gets a slot only for the time of
 * its records, and passes it on to a later name. The module is pure.
 */
#ifndef CMONHA_HISTORY_NAMES_H
#define CMONHA_HISTORY_NAMES_H

#include "base/text.h"
#include "history/phases.h"

#define SLOTS  OBSERVERS_MAX
#define NOBODY (-1)

/* A bit for each slot. */
typedef uint64_t node_set;
#define NODE_BIT(node) (UINT64_C(1) << (node))

struct name {
	char *text;
	int64_t first, last; /* the times of its records */
	int slot;
	int64_t since, until; /* when it has the slot */
};

/* The structure starts zeroed. */
struct names {
	struct name *at;
	size_t count;
	json_t *indexes; /* the place of each text in `at` */
	int slots;       /* how many are in use */
};

void names_free(struct names *names);

/* Notes a record of that time. Returns the name's index, or NOBODY for NULL. */
int names_note(struct names *names, const char *text, int64_t time);

/* Gives out the slots. Call this once, after the last record. */
void names_assign(struct names *names);

/*
 * Returns the slot of the name with that index. Returns NOBODY for NOBODY, and if the
 * name has lost its slot by that time, which needs more nodes at once than a cluster
 * has.
 */
int names_find_slot(const struct names *names, int index, int64_t time);

/* Returns the name that has this slot at that time. */
const char *names_find(const struct names *names, int slot, int64_t time);

/* These make a new array, and append a list, in alphabetical order. */
json_t *names_list(const struct names *names, node_set set, int64_t time);
void
names_add(struct text *text, const struct names *names, node_set set, int64_t time);

#endif
