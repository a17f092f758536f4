/*
 * The configuration of another program of this host, line by line and through the files
 * that it includes. It is only read, and no more of it than HOST_CONF_FILES files.
 */
#ifndef CMONHA_DEPLOY_HOST_CONF_H
#define CMONHA_DEPLOY_HOST_CONF_H

#include "deploy/machine.h"

/* This also ends a file that includes itself. */
#define HOST_CONF_FILES 256

struct host_line {
	char *text; /* without blanks around it; may be overwritten */
	struct place place;
	struct problems *problems; /* of its file */
};

struct host_conf {
	const struct machine *machine; /* NULL: nothing is included */
	/* Gets each line that is neither empty nor a comment. */
	void (*take)(struct host_conf *conf, const struct host_line *line);
	void *context;
	bool (*ignores)(
	    const char *name); /* of files found by a wildcard; may be NULL */
	int files;             /* included so far */
};

/* Goes through the text of the file that `problems` is about. */
void host_conf_scan(
    struct host_conf *conf, const struct text *content, struct problems *problems);

/*
 * Goes through the machine's readable files that match the pattern, see glob(7). A
 * relative one begins in the directory of the file that `problems` is about.
 */
void host_conf_include(
    struct host_conf *conf, const char *pattern, struct problems *problems);

/* Removes the first word from `*text`, and returns it without quotes; "" at the end. */
char *host_conf_word(char **text);

#endif
