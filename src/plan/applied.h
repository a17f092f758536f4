/*
 * What the last apply has put in force on a machine, read back: for all who act on the
 * node as it runs, whatever the administrator's file says by now.
 */
#ifndef CMONHA_PLAN_APPLIED_H
#define CMONHA_PLAN_APPLIED_H

#include "cluster/rollout.h"

struct applied {
	struct cluster cluster;  /* without nodes and virtual IPs if none can be used */
	const struct node *self; /* NULL: not known */
	struct rollout rollout;
};

/*
 * Reads what is applied on the machine below `root`. The result is never NULL, and the
 * caller frees it.
 */
struct applied *applied_read(const char *root);

/* The name of `self` alone, which the caller frees; NULL if it is not known. */
char *applied_node(const char *root);

/*
 * The node that the generated files were made for, if that is not the applied one:
 * somebody has copied them from a peer. Otherwise NULL. The caller frees it.
 */
char *applied_find_other_node(const char *root);

/* Whoever changes the node holds a lock on it. */
#define APPLIED_LOCK_FILE STATE_DIRECTORY "/lock"

/* Whether somebody does so now. Only root can tell. */
bool applied_is_changing(const char *root);

/* A copy of the administrator's file as a rollback has left it behind. */
#define ROLLED_BACK_FILE STATE_DIRECTORY "/rolled-back"

/* Whether the text of the administrator's file is what a rollback has taken back. */
bool applied_was_rolled_back(const char *root, const struct text *edited);

#endif
