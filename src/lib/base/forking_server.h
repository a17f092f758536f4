/*
 * The main loop of the services that HAProxy reaches by a socket unit.
 */
#ifndef CMONHA_BASE_FORKING_SERVER_H
#define CMONHA_BASE_FORKING_SERVER_H

/*
 * Accepts connections on standard input, and calls `serve` for each in a process of its
 * own, with a socket that does not block. The unit's TasksMax limits their number.
 * When its program is replaced it executes "cmonha-ui hook `hook`", which starts the
 * service in every version, also in one that has no separate program for it.
 * Returns an exit status, and only if there is no such socket.
 */
int forking_server_run(
    const char *hook, void (*serve)(int fd, void *context), void *context);

#endif
