/*
 * Whole files, read with a limit and replaced atomically: the new content is staged (a
 * file in the directory of the target, with its final mode and owner, flushed to disk)
 * and then renamed to the target. No function that reads, lists, writes or removes
 * lets root follow a link of another account: see file_place.h.
 */
#ifndef CMONHA_BASE_FILE_H
#define CMONHA_BASE_FILE_H

#include <limits.h>
#include <stdbool.h>
#include <sys/stat.h>

#include "base/text.h"

/* Bytes: the limit of every file that is read or rendered. */
#define FILE_LIMIT (1024 * 1024)

/*
 * A path, formatted as by printf(3), that lasts until the end of the block. One that
 * does not fit is still too long for the kernel, and so never names another file.
 */
#define PATH(...) FORMAT(__VA_ARGS__)

/* That of `name` below the directory `root`; "" is this machine. */
#define BELOW(root, name) PATH("%s%s", root, name)

/*
 * Opens the path for reading, with these further flags of open(2). Returns a
 * descriptor, or -1 with errno set, which is EPERM for a link that root does not
 * follow.
 */
int file_open(const char *path, int flags);

/*
 * Returns why the path has just failed to be read, with the remedy for a refused link.
 * The string lasts until the end of the block.
 */
#define FILE_ERROR(path) file_format_error((char[PATH_MAX + 1]){""}, path)
char *file_format_error(char *buffer, const char *path);

/*
 * Appends the file to `content`. 0, or -1 with errno and without a message, since a
 * missing file is often no error; `content` is then unchanged. EFBIG: larger than
 * `limit` bytes; EISDIR: not a regular file.
 */
int file_read(const char *path, size_t limit, struct text *content);
int file_read_descriptor(int fd, size_t limit, struct text *content);

/* The same, to FILE_LIMIT. After a failure a sentence is appended to `why`. */
int file_read_or_explain(const char *path, struct text *content, struct text *why);

/* The same of `name` below the directory `root` ("": this machine), to FILE_LIMIT. */
int file_read_below(const char *root, const char *name, struct text *content);

/*
 * The first line of such a file,
 * without its end; allocated, and the caller frees it. NULL with errno as file_read().
 */
char *file_read_line(const char *root, const char *name, size_t limit);

/*
 * Name of the staged file of a target: "DIR/.NAME.cmonha-new". Hidden, and with another
 * dot, so that xinetd, systemd and run-parts ignore it. Allocated; the caller frees it.
 */
#define FILE_STAGED_SUFFIX ".cmonha-new"
char *file_staged_name(const char *target);

/* Removes what a run that was killed has staged for the target. As file_remove(). */
int file_discard_staged(const char *target);

/* The same by the staged file's own name, unless a process is still writing it. */
int file_discard_abandoned(const char *staged);

/* Writes all of it, however long a pipe's reader takes. 0, or -1 with errno. */
int file_write_descriptor(int fd, const struct text *content);

/* rename(2) and a flush of the directory. 0, or -1 after a message. */
int file_rename(const char *from, const char *to);

/*
 * Whether the path, with its links followed, leads to something. True too if that
 * cannot be found out (EACCES, EIO, ELOOP): callers stop or create what is not there.
 */
bool file_exists(const char *path);

/*
 * Whether the name exists. A link counts wherever it leads, as systemd's in an
 * image.
 */
bool file_has_entry(const char *path);

/* Changes whenever the file is written, replaced or removed; 0: there is none. */
uint64_t file_stamp(const char *path);

/* unlink(2) and a flush of the directory; 0 too if the file does not exist. */
int file_remove(const char *path);

/* Each stages and renames a single file, or link. 0, or -1 after a message. */
int file_replace(const char *path, const struct text *content, mode_t mode);
int file_replace_as(const char *path, const struct text *content, mode_t mode,
    uid_t owner, gid_t group);
int file_replace_link(const char *path, const char *to);

/*
 * flock(2), without waiting, on a file that only its owner can open. A descriptor to be
 * closed; or -1 with errno and without a message, EWOULDBLOCK if the lock is held.
 */
int file_lock(const char *path);

/* Removes all that it can, without following links, and reports the rest. */
void file_remove_tree(const char *path);

/* Creates the directory and those above it, mode 0755. 0, or -1 after a message. */
int file_make_directories(const char *path);

/* The same of the directory that the file is to be in. */
int file_make_parents(const char *path);

/*
 * The sorted names in a directory, but for "." and "..", each before a "/". Never NULL;
 * allocated.
 */
char *file_list(const char *directory);

#endif
