/*
 * The cluster file as `init` writes it: the given settings, and every other key as a
 * comment with its help and default.
 */
#ifndef CMONHA_CLUSTER_SKELETON_H
#define CMONHA_CLUSTER_SKELETON_H

#include "base/text.h"

#define SETTINGS_MAX 48

struct setting {
	const char *section;
	const char *key;
	const char *value; /* as it is written to the file */
};

struct skeleton {
	struct setting settings[SETTINGS_MAX];
	size_t count;
	const char *nodes; /* "NAME=ADDRESS, NAME=ADDRESS" */
	/*
	 * The header names `apply --cluster`. Otherwise it stays as it has always been,
	 * for scripts that run init on each node and compare the files.
	 */
	bool advises_cluster;
};

/*
 * Appends the file. NULL, or a static reason: a setting names an unknown key, `nodes`
 * is not a list, or a value contains a line break. Values are checked when the file is
 * parsed.
 */
const char *skeleton_write(const struct skeleton *skeleton, struct text *file);

#endif
