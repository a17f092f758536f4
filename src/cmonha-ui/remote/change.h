/*
 * One node's part of `apply --cluster`: the files are installed and applied, and until
 * the change is freed it can be undone, although the apply itself is final by then.
 */
#ifndef CMONHA_REMOTE_CHANGE_H
#define CMONHA_REMOTE_CHANGE_H

#include "apply/apply.h"
#include "remote/bundle.h"

/* The files that recent changes have replaced, in a subdirectory for each change. */
#define REPLACED_DIRECTORY STATE_DIRECTORY "/replaced"

/* A zeroed structure is a change that has not been made. */
struct change {
	bool is_made;                 /* whether there is something to undo */
	struct bundle before;         /* the administrator's files as they were */
	char *kept;                   /* the directory of the replaced files, or NULL */
	bool has_switched;            /* whether the apply has put new files in force */
	int generation;               /* the generation that was in force */
	struct plan_file served;      /* the previous SERVED_CERTIFICATE */
	struct plan_file lineage;     /* the previous lineage file */
	struct plan_file rolled_back; /* the previous ROLLED_BACK_FILE */
	bool was_applied, was_pending, had_services_line;
	bool is_rollback;         /* of `rollback --cluster` */
	struct context *previous; /* the plan that was in force; NULL if unknown */
};

/*
 * Installs and applies the bundle. Returns an exit status; unless that is 0, an error
 * has been logged and the caller undoes the change. The node inherits the sender's
 * `lineage`.
 */
int change_make(struct change *change, const struct bundle *bundle,
    const json_t *lineage, const struct apply_request *request);

/*
 * Restores the configuration that was in force, with its templates, passwords and
 * certificate, and the administrator's files, including edits that had not been
 * applied. Returns 0, or -1 after logging an error.
 */
int change_undo(struct change *change);

void change_free(struct change *change);

#endif
