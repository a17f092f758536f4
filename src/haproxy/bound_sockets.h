/*
 * Whether the Unix sockets on which a HAProxy listens still have their files. Without
 * its file a socket is unreachable, and only a restart binds it again.
 */
#ifndef CMONHA_HAPROXY_BOUND_SOCKETS_H
#define CMONHA_HAPROXY_BOUND_SOCKETS_H

#include "base/text.h"

/* Zeroed at first. */
struct bound_sockets {
	uint64_t stamp;    /* of the configuration file */
	struct text paths; /* that it binds, a line each */
};

/*
 * The first path that the file below the directory `root` binds, on which the kernel
 * knows a listener, and that is no socket any more. Allocated; NULL if there is none.
 */
char *bound_sockets_find_lost(
    struct bound_sockets *sockets, const char *root, const char *file);

#endif
