/* A thread for work that may hang, with a pipe on which the watcher never waits. */
#ifndef CMONHA_DAEMON_WORKER_H
#define CMONHA_DAEMON_WORKER_H

/*
 * Starts the thread, which reads queue[0]. Returns 0, or -1 with errno set and queue[1]
 * set to -1.
 */
int worker_start(int queue[static 2], void *(*run)(void *unused));

#endif
