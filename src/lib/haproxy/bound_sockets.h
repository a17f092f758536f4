/*
 * Checks whether the Unix sockets on which a HAProxy listens still have their files.
 * Without its file a socket is unreachable, and only a restart binds it again. Only
 * the sockets below /run/cmonha-ui count.
 */
#ifndef CMONHA_HAPROXY_BOUND_SOCKETS_H
#define CMONHA_HAPROXY_BOUND_SOCKETS_H

#include "base/text.h"

/* The struct must be zeroed before its first use. */
struct bound_sockets {
	uint64_t stamp;    /* the configuration file's stamp */
	struct text paths; /* the paths that the file binds, one per line */
};

/*
 * Returns the first path that is bound by the configuration `file` below `root` and has
 * a listener in the kernel, but whose socket file is gone. The result is allocated, or
 * NULL if there is no such path.
 */
char *bound_sockets_find_lost(
    struct bound_sockets *sockets, const char *root, const char *file);

#endif
