/*
 * The part of `apply --cluster` that changes the nodes. It begins when remote_apply.c
 * has locked them, and all have accepted the files.
 */
#ifndef CMONHA_REMOTE_REMOTE_RUN_H
#define CMONHA_REMOTE_REMOTE_RUN_H

#include "apply/context.h"
#include "remote/remote_apply.h"
#include "remote/session.h"

#define SHORT_STEP_MS 30000
/*
 * The time limit of a long step: well above those of an apply and its rollback
 * together.
 */
#define LONG_STEP_MS 300000
#define QUERY_MS     2000

enum standing {
	UNCHANGED,
	SKIPPED,
	APPLIED,  /* the change is applied but not yet committed */
	RESTORED, /* the node is back in its previous state */
	DAMAGED,  /* the node could not be restored */
	LOST,     /* the connection was lost during or after the node's apply */
};

struct target {
	const struct node *node;
	struct session *session; /* the connection; NULL if the node is skipped */
	enum standing standing;
	json_t *checked; /* the node's reply to the step "check" */
	json_t *told; /* what the node need not say again, as the keys of an object */
};

struct remote_run {
	const struct remote_request *request;
	struct context *context;
	int generation;           /* that a rollback sends; 0 in an apply */
	struct problems warnings; /* the file's warnings, which all nodes repeat */
	struct sessions sessions;
	struct session *local;
	json_t *lineage; /* this host's lineage, with the files that it sends */
	struct target at[NODES_MAX]; /* the nodes, in the cluster file's order */
	size_t count;
	struct target *order[NODES_MAX]; /* the order of the applies */
	size_t order_count;
	struct text urls;       /* the URLs that the last node has printed */
	struct text firewalled; /* the nodes that run ufw or firewalld */
};

/* Applies the change on each node, commits or undoes it, and returns an exit status. */
int remote_run_apply(struct remote_run *run);

/* Returns a clause for the message of a failure, which may be empty. */
const char *remote_run_advise_against_rollback(const struct remote_run *run);

#endif
