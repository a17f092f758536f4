/*
 * Maps the node names that occur in the cluster's recorded history (timeline.h) to
 * numbers from 0 to 63, called "slots".
 *
 * The code that evaluates the history keeps a set of nodes in 64 bits, one for each
 * slot. That is enough for the nodes that a cluster has at any one time. But months of
 * records may contain more than 64 names, for example where each replaced cloud
 * instance gets a new one. So a name cannot keep a bit for ever. Once all slots are in
 * use, a new name takes over the slot of the name that has been gone longest.
 *
 * For example, cc65 is the 65th name, and its first record is of 20 March. Of all other
 * names cc1 has been gone longest, since 10 March. The slot of cc1 then stands for cc1
 * until 15 March, and for cc65 afterwards. A lookup therefore needs a time as well as a
 * slot.
 *
 * The table is filled in two steps. While the records are read, names_note() gives each
 * name an "index", which is its position in the table. When all names are known,
 * names_assign() gives out the slots. Times are milliseconds since the Epoch.
 *
 * The module does no I/O.
 */
#ifndef CMONHA_HISTORY_NAMES_H
#define CMONHA_HISTORY_NAMES_H

#include "base/text.h"
#include "history/phases.h"

/* There are this many slots, which is 64. */
#define SLOTS OBSERVERS_MAX
/* This stands for "no node", in place of a slot or an index. */
#define NOBODY (-1)

/* A set of nodes has one bit for each slot. */
typedef uint64_t node_set;
#define NODE_BIT(node) (UINT64_C(1) << (node))

/* One node name, and the time for which it has a slot. */
struct name {
	/* This is the name itself. The table owns the string. */
	char *text;
	/* These are the times of the first and the last record with this name. */
	int64_t first, last;
	/* This is the slot that names_assign() has given to the name. */
	int slot;
	/* The slot stands for this name between these times. */
	int64_t since, until;
};

/* The table of all names. It starts zeroed. */
struct names {
	/* This array has the `count` names, in the order in which they were noted. */
	struct name *at;
	size_t count;
	/* This JSON object maps each name to its index in `at`. */
	json_t *indexes;
	/* This many slots are in use. */
	int slots;
};

/* Frees the contents of the table, but not the structure itself. */
void names_free(struct names *names);

/*
 * Notes that a record of that time contains the name `text`. Returns the name's index,
 * or NOBODY if `text` is NULL.
 */
int names_note(struct names *names, const char *text, int64_t time);

/* Gives each name a slot. Call this once, after the last names_note(). */
void names_assign(struct names *names);

/*
 * Returns the slot of the name with that index. Returns NOBODY if the index is NOBODY,
 * or if the name has lost its slot by that time. The latter happens only if the records
 * have more nodes at once than a cluster can have.
 */
int names_find_slot(const struct names *names, int index, int64_t time);

/* Returns the name for which the slot stands at that time, or "". */
const char *names_find(const struct names *names, int slot, int64_t time);

/*
 * These functions give the names for which the slots of a set stand at that time, in
 * alphabetical order: the first as a new JSON array, and the second as a text such as
 * "cc1, cc3".
 */
json_t *names_list(const struct names *names, node_set set, int64_t time);
void
names_add(struct text *text, const struct names *names, node_set set, int64_t time);

#endif
