/*
 * Resolves a path one name at a time with each directory held open, so that nobody can
 * exchange a part of it afterwards. Root follows only the symbolic links that it owns.
 * Otherwise an account that owns a directory in the path, as the web UI's does, would
 * choose which file root replaces, or reads and hands out.
 */
#ifndef CMONHA_BASE_FILE_PLACE_H
#define CMONHA_BASE_FILE_PLACE_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

struct file_place {
	int directory; /* an O_PATH descriptor, for openat() and its kin */
	char name[NAME_MAX + 1];
	/*
	 * The path of `name` with links resolved; after EPERM, the path of the link
	 * that was refused.
	 */
	char path[PATH_MAX];
	uid_t stranger; /* the owner of the refused link, or 0 */
};

#define FILE_PLACE_NONE                                                                \
	{                                                                              \
		.directory = -1                                                        \
	}

enum link_policy {
	FILE_ENTRY,  /* the path's last name itself, also if it is a link */
	FILE_TARGET, /* the file that the last name leads to */
	/* As FILE_TARGET, but also through an account's links to its own file. */
	FILE_READABLE,
};

/*
 * Resolves `path`, whose last name need not exist. Returns 0, or -1 with errno set, and
 * logs nothing.
 */
int
file_place_find(struct file_place *place, const char *path, enum link_policy policy);

/* Closes the directory, and keeps errno. */
void file_place_free(struct file_place *place);

/*
 * Returns why file_place_find() has just failed, with the remedy for a refused link.
 * The caller frees the string.
 */
char *file_place_explain(const struct file_place *place);

#endif
