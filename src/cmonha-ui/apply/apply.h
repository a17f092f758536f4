/*
 * The one way into an apply. Commands, package scripts and units describe what they
 * want in a request, and apply_run() locks, recovers, plans, switches and verifies.
 */
#ifndef CMONHA_APPLY_APPLY_H
#define CMONHA_APPLY_APPLY_H

#include "apply/context.h"
#include "apply/scope.h"

/* Which cluster file is applied. */
enum apply_source {
	APPLY_EDITED, /* the administrator's, with today's templates and passwords */
	APPLY_GENERATION, /* an earlier generation's, with its templates */
	APPLY_APPLIED, /* the applied one, with the templates and passwords of then */
};

/* What happens if this host does not have the address of a node. */
enum apply_address {
	ADDRESS_REQUIRED,
	ADDRESS_AWAITED,
	ADDRESS_DEFERRED, /* the wait is left to UNIT_SETUP */
};

/* A zeroed request is a plain "cmonha-ui apply". */
struct apply_request {
	struct inputs inputs;
	enum apply_source source;
	int generation; /* of APPLY_GENERATION, as for rollback_target_choose() */
	enum scope_kind scope;
	enum apply_address address;
	const char *trigger;   /* why, if no administrator has asked for it */
	bool is_other_version; /* than the one that has last generated the files */
	bool files_only;       /* nothing is started or reloaded */
	bool is_forced;        /* skips the preflight, as APPLY_APPLIED always does */
	bool is_part_of_all;   /* of `apply --cluster`, which sees to the other nodes */
	bool is_rollback;      /* the edited file was sent by `rollback --cluster` */
};

/* Returns what the request means for the served certificate. */
struct certificate_order apply_order(const struct apply_request *request);

/*
 * Refuses a request whose certificate may not replace the served one. Returns 0, or
 * EX_CONFIG after a message.
 */
int apply_check_certificate(
    const struct context *context, const struct apply_request *request);

/* Returns an exit status; unless that is 0, after a message. */
int apply_run(const struct apply_request *request);

#endif
