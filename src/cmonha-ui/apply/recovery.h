/*
 * Undoes an apply or a removal that failed or was interrupted: back to the previous
 * generation, then the services, which may already run with the new files.
 */
#ifndef CMONHA_APPLY_RECOVERY_H
#define CMONHA_APPLY_RECOVERY_H

#include <signal.h>

#include "apply/scope.h"
#include "deploy/machine.h"

/* Until a generation is final, it keeps the certificate that was served before. */
#define RECOVERY_CERTIFICATE(number) GENERATION_FILE(number, "replaced.pem")

enum recovery {
	RECOVERY_FAILED = -1, /* after a message: some files are not restored */
	RECOVERY_NONE,        /* there was nothing to undo */
	RECOVERY_DONE,        /* all is as it was */
	RECOVERY_INCOMPLETE,  /* after a message: the files are, not each service */
};

/* Whether a change is not final; and whether nobody works on it. They need no lock. */
bool recovery_is_due(const struct machine *machine);
bool recovery_is_interrupted(const struct machine *machine);
#define RECOVERY_INTERRUPTED                                                           \
	"an apply or remove was interrupted, and its changes will be undone at the "   \
	"next boot; run it again to complete it"

/* If it is interrupted itself, it is still due. The caller holds the machine's lock. */
enum recovery recovery_run(const struct machine *machine, struct scope *scope);

/* The same for the caller's own failed change, which the caller reports to syslog. */
enum recovery recovery_undo_own(const struct machine *machine, struct scope *scope);

/*
 * recovery_run() while HAProxy's unit starts, after a loss of power for instance:
 * HAProxy reads the files in a moment, and the other services are not waited for.
 */
enum recovery recovery_run_at_start(const struct machine *machine);

/*
 * Holds back the signals by which a terminal, a session or a timeout ends a command, so
 * that it ends neither with half of the machine changed nor before it has logged its
 * change. They act at the release. The calls can be nested.
 */
void recovery_hold_signals(sigset_t *before);
void recovery_release_signals(const sigset_t *before);

/* The check's port in the applied configuration; 0 if unknown. */
int recovery_check_port(const struct machine *machine);

#endif
