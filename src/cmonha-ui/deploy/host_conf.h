/*
 * Reads the configuration of another program on this host line by line, following its
 * includes. It changes nothing, and reads at most HOST_CONF_FILES files.
 */
#ifndef CMONHA_DEPLOY_HOST_CONF_H
#define CMONHA_DEPLOY_HOST_CONF_H

#include "deploy/machine.h"

/* This limit also stops a file that includes itself. */
#define HOST_CONF_FILES 256

struct host_line {
	char *text; /* the trimmed line, which may be overwritten */
	struct place place;
	struct problems *problems; /* the problems of the line's file */
};

struct host_conf {
	const struct machine *machine; /* NULL: nothing is included */
	/* Is called for each line that is neither empty nor a comment. */
	void (*take)(struct host_conf *conf, const struct host_line *line);
	void *context;
	/* Filters the files that a wildcard has found. It may be NULL. */
	bool (*ignores)(const char *name);
	int files; /* the number of files included so far */
};

/* Scans the text of the file that `problems` is about. */
void host_conf_scan(
    struct host_conf *conf, const struct text *content, struct problems *problems);

/*
 * Scans the machine's readable files that match the pattern, see glob(7). A relative
 * pattern begins in the directory of the file that `problems` is about.
 */
void host_conf_include(
    struct host_conf *conf, const char *pattern, struct problems *problems);

/*
 * Removes the first word from `*text`, and returns it without quotes. Returns "" at the
 * end of the text.
 */
char *host_conf_word(char **text);

#endif
