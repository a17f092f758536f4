/*
 * Whether a file system is full. Files stay as they were then: what was found last, and
 * an apply that fails. Pure.
 */
#ifndef CMONHA_HOST_ROOM_H
#define CMONHA_HOST_ROOM_H

#include <jansson.h>
#include <stdbool.h>
#include <sys/statvfs.h>

/*
 * Adds a finding if df(1) would show 100 % and less than 100 MB, or if no inode is
 * left. The programs that fill a disk also free a little now and then, so the finding
 * stays until there is twice that room. `*is_full` is false at first, and remembers it.
 */
void room_judge(
    const struct statvfs *room, const char *directory, bool *is_full, json_t *findings);

#endif
