/*
 * The HTTP server of the check: one loop over one table of clients, from the accepted
 * connection to its end. Owns their sockets, limits and deadlines; responder.h makes
 * what they get.
 */
#ifndef CMONHA_SERVER_SERVER_H
#define CMONHA_SERVER_SERVER_H

#include "clustercontrol/config.h"

#define CONNECTIONS_MAX 1024
#define FORBIDDEN_MAX   32 /* of them from clients that are not allowed */

/*
 * Serves a listening socket until SIGTERM or SIGINT, which it blocks, or until the
 * files that it depends on have changed; then the listener's owner (systemd, xinetd)
 * starts it again at the next connection. Returns the exit status, when all clients
 * that connected before have their response. With a connection instead (xinetd with
 * wait = no), when that one has. Takes ownership of the socket.
 */
int server_run(const struct config *config, int socket, bool listens);

#endif
