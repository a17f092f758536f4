/*
 * The machine that is changed: this one, or an image of one below a directory
 * (`--root DIR`), in which files are written and no service is touched. Every path of
 * this layer and those above goes through BELOW(machine->root, …).
 */
#ifndef CMONHA_DEPLOY_MACHINE_H
#define CMONHA_DEPLOY_MACHINE_H

#include <stdbool.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/paths.h"
#include "cluster/cluster.h"
#include "plan/applied.h"

#define LOCK_FILE APPLIED_LOCK_FILE

/* Independent facts, so that a test can have services below a scratch root. */
struct machine {
	const char *root; /* "" for this one; no slash at its end; not owned */
	bool services;    /* systemd runs there and can be called */
	bool validate;    /* the programs that read the files can test them */
	/*
	 * The administrator's templates, passwords and certificate are read below this
	 * directory, to try them before they are installed; NULL: below `root`. Not
	 * owned.
	 */
	const char *staged;
	bool is_preview; /* the staged files are only tried, and no apply follows */
};

/* This machine if `root` is NULL, "" or "/". */
struct machine machine_at(const char *root);

/* file_exists() of the target on that machine. */
bool machine_has(const struct machine *machine, const char *target);
/* file_remove() of it, if it is there, and of what is staged for it. */
int machine_remove(const struct machine *machine, const char *target);

/*
 * Whether links in an image lead from this path, with its root, out of it: an
 * absolute link there points into the running machine. True after a message, with errno
 * EXDEV; also for a link to nothing, which cannot be judged. Never for this machine.
 */
bool machine_leads_out(const struct machine *machine, const char *path);

/*
 * Whether that is so of a file in cmonha-ui's directories, where what is read is put
 * into files of the image. To be called before anything is read.
 */
bool machine_has_links_out(const struct machine *machine);
/* Does the same for one directory, whose path includes the root. */
bool machine_has_links_out_of(const struct machine *machine, const char *directory);

/*
 * Whether that path, which lacks the root, leads to a place in CONFIG_DIRECTORY. It
 * need not exist. Anywhere else a certificate or a key may be another program's.
 */
bool machine_owns(const struct machine *machine, const char *target);

/*
 * One instance at a time: flock(2) on a file of the state directory, which is created,
 * but never outside of an image; the lock goes away with the process. Waits up to
 * `milliseconds` for another instance. Returns a descriptor to be closed; or
 * -1, with errno EWOULDBLOCK and no message if another instance holds it, with another
 * errno after a message.
 */
int machine_lock(const struct machine *machine, int milliseconds);
/*
 * A command waits so long for the lock. The function returns 0, or after a message
 * EX_TEMPFAIL or EX_CANTCREAT.
 */
#define LOCK_WAIT_MS 10000
int machine_require_lock(const struct machine *machine, int milliseconds, int *lock);

/* Debian's way to say that packages must not "start" or "restart": invoke-rc.d(8). */
bool machine_policy_forbids(const char *action);

/* Whether an instance runs. False too for whoever may not read the lock file. */
bool machine_is_locked(const struct machine *machine);

#endif
