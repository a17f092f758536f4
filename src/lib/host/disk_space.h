/*
 * Decides whether a file system is full. On a full one, the state files keep their last
 * contents and an apply fails. This code does no I/O.
 */
#ifndef CMONHA_HOST_DISK_SPACE_H
#define CMONHA_HOST_DISK_SPACE_H

#include <jansson.h>
#include <stdbool.h>
#include <sys/statvfs.h>

/*
 * Adds a finding if df(1) would show 100 % and less than 100 MB, or if almost no inode
 * is left. The programs that fill a disk also free a little now and then, so the
 * finding stays until there is twice that space. `*is_full` is false at first, and
 * keeps the result between calls.
 */
void disk_space_judge(const struct statvfs *space, const char *directory, bool *is_full,
    json_t *findings);

#endif
