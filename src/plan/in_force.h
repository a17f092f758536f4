/*
 * What the last apply has put in force on a machine, read back: for all who act on the
 * node as it runs, whatever the administrator's file says by now.
 */
#ifndef CMONHA_PLAN_IN_FORCE_H
#define CMONHA_PLAN_IN_FORCE_H

#include "cluster/former.h"

struct in_force {
	struct cluster cluster;  /* without nodes and virtual IPs if none can be used */
	const struct node *self; /* NULL: not known */
	struct former former;
};

/* Of the machine below the directory `root`. Never NULL; the caller frees it. */
struct in_force *in_force_read(const char *root);

/* The name of `self` alone, which the caller frees; NULL if it is not known. */
char *in_force_node(const char *root);

#endif
