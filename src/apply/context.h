/*
 * What most commands begin with: the cluster file parsed, this node found, its plan
 * made. Every step returns 0, or the exit status after messages.
 */
#ifndef CMONHA_APPLY_CONTEXT_H
#define CMONHA_APPLY_CONTEXT_H

#include "apply/facts.h"
#include "base/network.h"
#include "plan/plan.h"
#include "deploy/machine.h"

/* What a caller chooses; NULL is the default. The strings are not owned. */
struct inputs {
	const char *root;      /* this machine */
	const char *config;    /* CLUSTER_FILE */
	const char *node;      /* by this host's addresses */
	const char *templates; /* only the own and the packaged ones */
};

struct context {
	struct inputs inputs;
	struct machine machine;
	int lock;                /* of the machine; -1: not held */
	char *file;              /* the cluster file's path */
	char *defaults_file;     /* beside it, if it is a generation's; else NULL */
	struct problems *report; /* gets its warnings; NULL: they are printed */
	bool follows;            /* see context_follow() */
	bool is_behind;          /* context_observe() has passed over an edit */
	uint64_t era;            /* of host/inspection_report.h, when that began */
	struct text source;      /* its text */
	struct text defaults;    /* of keys that it lacks, see CLUSTER_DEFAULTS */
	struct cluster cluster;
	struct local_addresses addresses;
	const struct node *self;
	struct host_facts facts;
	struct plan plan;
};

/* Never NULL. */
struct context *context_create(const struct inputs *inputs);
/*
 * Creates a context for commands that only look at the nodes. Errors of a file that is
 * in force are warnings there; see cluster_parse().
 */
struct context *context_follow(const struct inputs *inputs);
/*
 * Works like context_follow(), for commands that judge a running node. By default they
 * read the file that is in force, and not an edit that has yet to be applied.
 */
struct context *context_observe(const struct inputs *inputs);
/* The cluster file is the applied one. */
void context_use_applied(struct context *context);
/* The cluster file is the one in that directory, and counts as applied. */
void context_use_generation(struct context *context, const char *directory);
void context_free(struct context *context);

/* A pointer to one that is freed, and so unlocked, with its block. */
#define AUTO_CONTEXT __attribute__((cleanup(context_release))) struct context
void context_release(struct context **context);

/* EX_NOPERM unless this is root, or the machine is an image below --root. */
int context_require_root(const struct context *context, const char *command);

/* Works like machine_require_lock(), and holds the lock until the context is freed. */
int context_lock(struct context *context);

/* Parses the cluster file and lists the machine's addresses. */
int context_read(struct context *context);
/*
 * Returns whether this host has the address of any node. The cluster file must have
 * been read.
 */
bool context_has_node_address(const struct context *context);
/* context_read(), and finds which node this is. */
int context_find_self(struct context *context);
/*
 * Gathers the facts for `self` and makes its plan; may be called again. Only for one
 * that is applied are passwords made, and other nodes asked.
 */
int context_plan(
    struct context *context, const struct node *self, enum facts_purpose purpose);
/*
 * Makes the plan for a report. If only the file of passwords is wrong, that is added to
 * `problems`, and the plan uses the passwords of haproxy.cfg.
 */
int context_plan_report(
    struct context *context, const struct node *self, struct problems *problems);
/* Whether the plan fits this host. */
int context_preflight(const struct context *context);

/* Says so if the administrator's file is not the one that was read. */
void context_report_edit(const struct context *context);

#endif
