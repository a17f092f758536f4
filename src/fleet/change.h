/*
 * One node's part of `apply --cluster`: the files are installed and applied, and until
 * the change is freed it can be undone, although the apply itself is final by then.
 */
#ifndef CMONHA_FLEET_CHANGE_H
#define CMONHA_FLEET_CHANGE_H

#include "apply/apply.h"
#include "fleet/bundle.h"

/* Has a directory for each of the last changes, with the files that it replaced. */
#define REPLACED_DIRECTORY STATE_DIRECTORY "/replaced"

/* A zeroed one has not been made. */
struct change {
	bool is_made;         /* there is something to undo */
	struct bundle before; /* the administrator's files as they were */
	char *kept;           /* the directory with those that were replaced, or NULL */
	bool has_switched;    /* the apply has not failed and rolled itself back */
	int generation;       /* that was in force */
	struct text served;   /* the certificate that was; empty: none */
	struct plan_file lineage; /* its file as it was */
	bool was_applied, was_pending;
	struct context *way_back; /* has the plan that was in force; NULL: not known */
};

/*
 * Returns an exit status. If that is not 0, after a message, the caller undoes the
 * change. The node inherits `lineage`, that of the sender.
 */
int change_make(struct change *change, const struct bundle *bundle,
    const json_t *lineage, const struct apply_request *request);

/*
 * Back to the configuration that was in force, with its templates, passwords and
 * certificate, and to the administrator's files as they were, edits that had not been
 * applied included. 0, or -1 after a message.
 */
int change_undo(struct change *change);

void change_free(struct change *change);

#endif
