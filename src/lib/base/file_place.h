/*
 * Resolves a path one name at a time with each directory held open, so that nobody can
 * exchange a part of it afterwards. This is the rule for links: root follows only its
 * own. Otherwise an account that owns a directory in the path, as the web UI's does,
 * would choose which file root replaces, or reads and hands out.
 */
#ifndef CMONHA_BASE_FILE_PLACE_H
#define CMONHA_BASE_FILE_PLACE_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

struct file_place {
	int directory; /* O_PATH, for the calls that end in "at" */
	char name[NAME_MAX + 1];
	/*
	 * This is the path of `name` with links resolved. After EPERM, it is the path
	 * of the link that was refused.
	 */
	char path[PATH_MAX];
	uid_t stranger; /* the owner of the refused link, or 0 */
};

#define FILE_PLACE_NONE                                                                \
	{                                                                              \
		.directory = -1                                                        \
	}

enum link_policy {
	FILE_ENTRY,  /* the last name itself, also if it is a link */
	FILE_TARGET, /* what that name leads to */
	/*
	 * This works like FILE_TARGET, but also follows an account's links to a file of
	 * that account.
	 */
	FILE_READABLE,
};

/*
 * Resolves `path`, whose last name need not exist. Returns 0, or -1 with errno set, and
 * logs nothing.
 */
int
file_place_find(struct file_place *place, const char *path, enum link_policy policy);

/* Keeps errno. */
void file_place_free(struct file_place *place);

/*
 * Returns why file_place_find() has just failed, with the remedy for a refused link.
 * The caller frees the string.
 */
char *file_place_explain(const struct file_place *place);

#endif
