/*
 * The versions of HAProxy and keepalived that are installed on this node, which need
 * not be those that run: a package manager may have replaced the programs meanwhile.
 */
#ifndef CMONHA_DAEMON_PROGRAMS_H
#define CMONHA_DAEMON_PROGRAMS_H

#include <stdint.h>

#define PROGRAM_VERSION_MAX 64
#define PROGRAM_QUERY_MS    1000

/* Zeroed at first. */
struct program {
	uint64_t stamp;                    /* of the file whose version is known */
	char version[PROGRAM_VERSION_MAX]; /* "": not known */
};

/*
 * Asks the program at `path` for its version, and waits for a second at most, if the
 * file is not the one of the last time.
 */
void program_look(struct program *program, const char *path);

#endif
