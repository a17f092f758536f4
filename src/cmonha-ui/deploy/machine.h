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

/*
 * The members are independent, so that a test can have services below a scratch root.
 */
struct machine {
	const char *root; /* "" for this machine; no trailing slash; not owned */
	bool services;    /* systemd runs there and can be called */
	bool validate;    /* the programs that read the files can test them */
	/*
	 * The administrator's templates, passwords and certificate are read below this
	 * directory, to try them before they are installed. If it is NULL, they are
	 * read below `root`. The string is not owned.
	 */
	const char *staged;
	bool is_preview; /* the staged files are only tried, and no apply follows */
};

/* Returns the image below `root`, or this machine if `root` is NULL, "" or "/". */
struct machine machine_at(const char *root);

/* Calls file_exists() for the target on the machine. */
bool machine_has(const struct machine *machine, const char *target);
/*
 * Removes the target, if it exists, and its staged file. Returns as file_remove() does.
 */
int machine_remove(const struct machine *machine, const char *target);

/*
 * Returns whether links lead from the path, which includes the root, out of the image:
 * an absolute link there points into the running machine. If so, it logs an error and
 * sets errno to EXDEV. A dangling link counts too, because it cannot be checked. The
 * result is always false for this machine.
 */
bool machine_leads_out(const struct machine *machine, const char *path);

/*
 * Returns whether a file in cmonha-ui's directories leads out of the image. Their
 * content ends up in the image's files, so call this before reading anything.
 */
bool machine_has_links_out(const struct machine *machine);
/* Does the same for one directory, whose path includes the root. */
bool machine_has_links_out_of(const struct machine *machine, const char *directory);

/*
 * Returns whether the path, which lacks the root, leads to a place in CONFIG_DIRECTORY.
 * It need not exist. Anywhere else a certificate or a key may be another program's.
 */
bool machine_owns(const struct machine *machine, const char *target);

/*
 * Excludes other instances by flock(2) on a file in the state directory, which is
 * created, but never outside of an image. The lock ends with the process. Waits up to
 * `milliseconds` for another instance. Returns a descriptor that the caller closes, or
 * -1. If another instance holds the lock, errno is EWOULDBLOCK and nothing is logged;
 * any other error is logged.
 */
int machine_lock(const struct machine *machine, int milliseconds);
/*
 * A command waits this long for the lock. The function returns 0, or logs an error and
 * returns EX_TEMPFAIL or EX_CANTCREAT.
 */
#define LOCK_WAIT_MS 10000
int machine_require_lock(const struct machine *machine, int milliseconds, int *lock);

/*
 * Returns whether Debian's policy-rc.d forbids packages to "start" or "restart" the
 * services; see invoke-rc.d(8).
 */
bool machine_policy_forbids(const char *action);

/* Returns whether the lock became free within `milliseconds`. It is not taken. */
bool machine_await_unlock(const struct machine *machine, int milliseconds);

#endif
