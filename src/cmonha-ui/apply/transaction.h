/*
 * Applies a plan to the machine, or leaves the machine as it was.
 */
#ifndef CMONHA_APPLY_TRANSACTION_H
#define CMONHA_APPLY_TRANSACTION_H

#include "apply/scope.h"
#include "plan/plan.h"
#include "deploy/machine.h"

enum apply_result {
	APPLY_INCOMPLETE =
	    -2,            /* after a message: neither applied nor all rolled back */
	APPLY_FAILED = -1, /* after a message: all is as it was before */
	APPLY_DONE = 0,
};

struct transaction {
	struct plan installed;
	int from, to; /* generations: the same if no file changes */
};

void transaction_free(struct transaction *transaction);

/*
 * Compares the installed files with the plan, under the lock. After an error it logs
 * that and makes `to` negative, so that the commit fails.
 */
void transaction_begin(const struct machine *machine, const struct plan *plan,
    struct transaction *transaction);

/*
 * Writes and validates a new generation, switches to it, reloads the services that read
 * them and verifies that they serve the plan, 5 s each; rolls back if one does not.
 * What was verified is final; only then /etc/services is changed, and the virtual IPs
 * are waited for, neither of which can fail. Without changes nothing is written and
 * nothing reloaded.
 */
enum apply_result transaction_commit(const struct machine *machine, struct scope *scope,
    const struct plan *plan, const struct transaction *transaction);

/* Begins and commits. */
enum apply_result
apply_plan(const struct machine *machine, struct scope *scope, const struct plan *plan);

struct difference {
	const char *target;
	const struct text *before; /* NULL: the file does not exist */
	const struct text *after;  /* NULL: the file is to be removed */
	const char *passwords;     /* those that the file may have, or NULL */
};

typedef void difference_report(void *context, const struct difference *difference);

/*
 * Passes each file of the machine that differs from the plan to `report`, which may be
 * NULL. Returns how many, or -1 with errno after a message (EACCES, EPERM: root is
 * needed).
 */
int apply_differences(const struct machine *machine, const struct plan *plan,
    difference_report *report, void *context);

/*
 * Stops the services, deletes the generated files, and restores those that were saved.
 * The administrator's files, the passwords, the history and the records of s9s logins
 * stay until a purge. What cannot be removed is left after a message, and all else is
 * removed. APPLY_INCOMPLETE if a service or a file is left.
 * Unless it is NULL, `is_web_ui_restored` tells whether the web UI is known to do
 * without the leader port.
 */
enum apply_result apply_remove(const struct machine *machine, bool *is_web_ui_restored);

/*
 * apply_remove() leaves the line in /etc/services, because a firewall refuses all its
 * rules if one names an unknown port. The package's scripts search the rules, and then
 * call this.
 */
void apply_delete_services_line(const struct machine *machine);

#endif
