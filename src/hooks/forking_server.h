/*
 * The main loop of the services that HAProxy reaches by a socket unit.
 */
#ifndef CMONHA_HOOKS_FORKING_SERVER_H
#define CMONHA_HOOKS_FORKING_SERVER_H

/*
 * Accepts connections on standard input, and calls `serve` for each in a process of its
 * own, with libcurl ready and a socket that does not block. The unit's TasksMax limits
 * their number. After an upgrade it continues as the new "cmonha-ui hook `hook`".
 * Returns an exit status, and only if there is no such socket.
 */
int forking_server_run(
    const char *hook, void (*serve)(int fd, void *context), void *context);

#endif
