/*
 * Where a path leads, found one name at a time with each directory held open, so that
 * nobody can exchange a part of it afterwards. This is the rule for links: root follows
 * only its own. Otherwise an account that owns a directory on the way, as the web UI's
 * does, would choose which file root replaces, or reads and hands out.
 */
#ifndef CMONHA_BASE_FILE_PLACE_H
#define CMONHA_BASE_FILE_PLACE_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

struct file_place {
	int directory; /* O_PATH, for the calls that end in "at" */
	char name[NAME_MAX + 1];
	/* Of that name, without links; after EPERM, of the link that was refused. */
	char path[PATH_MAX];
	uid_t stranger; /* whose link it has met; 0: nobody's */
};

#define FILE_PLACE_NONE                                                                \
	{                                                                              \
		.directory = -1                                                        \
	}

enum file_way {
	FILE_ENTRY,  /* the last name itself, also if it is a link */
	FILE_TARGET, /* what that name leads to */
	/* The same, also by an account's links to a file of that account. */
	FILE_READABLE,
};

/* The last name need not exist. 0, or -1 with errno and without a message. */
int file_place_find(struct file_place *place, const char *path, enum file_way way);

/* Keeps errno. */
void file_place_free(struct file_place *place);

/* Why it has just failed, with the remedy for a link. The caller frees it. */
char *file_place_explain(const struct file_place *place);

#endif
