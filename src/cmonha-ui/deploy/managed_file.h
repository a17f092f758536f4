/*
 * Reads and writes the files of a plan. Each write is atomic, does nothing if the file
 * is as wanted, and so can be repeated. A link of the administrator stays: the file
 * behind it is replaced, unless the link belongs to another account than root. A
 * removal deletes only the link. All functions return 0, or -1 with errno after logging
 * an error.
 */
#ifndef CMONHA_DEPLOY_MANAGED_FILE_H
#define CMONHA_DEPLOY_MANAGED_FILE_H

#include "plan/plan.h"
#include "deploy/machine.h"

#define SAVED_DIRECTORY STATE_DIRECTORY "/before"

/*
 * These read and write the content, mode and owner. `wanted` says whether the file
 * exists. `path` lacks the root.
 */
int managed_file_read(
    const struct machine *machine, const char *path, struct plan_file *file);
int managed_file_write(
    const struct machine *machine, const char *path, const struct plan_file *file);
int managed_file_store(const struct machine *machine, const char *path,
    const struct text *content, mode_t mode);

/* Creates or closes a directory for private copies that must keep their modes. */
int managed_file_close_directory(const struct machine *machine, const char *directory);

/*
 * Returns the allocated path at which a replaced foreign file is kept until `remove`.
 */
char *managed_file_saved_path(const char *target);

/*
 * Returns whether managed_file_install() of `file` changes what is read at its target.
 */
bool
managed_file_differs(const struct plan_file *present, const struct plan_file *file);

/*
 * Puts the file at its target, or removes it there. With `link`, a file that is
 * generated into CONFIG_DIRECTORY is a link into the generation in force.
 */
int managed_file_install(
    const struct machine *machine, const struct plan_file *file, bool link);

/* Leaves the target as it was before the first apply. */
int managed_file_restore(const struct machine *machine, const char *target);

#endif
