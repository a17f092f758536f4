/*
 * The files of a plan on the disk. Each write is atomic, does nothing if the file is as
 * wanted, and so can be repeated. A link of the administrator stays: the file behind it
 * is replaced, unless the link belongs to another account than root. All return 0, or
 * -1 with errno after a message.
 */
#ifndef CMONHA_DEPLOY_MANAGED_FILE_H
#define CMONHA_DEPLOY_MANAGED_FILE_H

#include "plan/plan.h"
#include "deploy/machine.h"

/* Content, mode and owner; `wanted` is whether it exists. `path` lacks the root. */
int managed_file_read(
    const struct machine *machine, const char *path, struct plan_file *file);
int managed_file_write(
    const struct machine *machine, const char *path, const struct plan_file *file);

/* Where a foreign file waits for `remove` while ours has its place. Allocated. */
char *managed_file_saved_path(const char *target);

/* Whether managed_file_install() of `file` changes what is read at its target. */
bool
managed_file_differs(const struct plan_file *present, const struct plan_file *file);

/*
 * Puts the file at its target, or removes it there. With `link`, one that is generated
 * into CONFIG_DIRECTORY is a link into the generation in force.
 */
int managed_file_install(
    const struct machine *machine, const struct plan_file *file, bool link);

/* Leaves the target as it was before the first apply. */
int managed_file_restore(const struct machine *machine, const char *target);

#endif
