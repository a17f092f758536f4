/* A thread for work that may hang, with a pipe on which the watcher never waits. */
#ifndef CMONHA_WATCH_WORKER_H
#define CMONHA_WATCH_WORKER_H

/* The thread reads queue[0]. 0; or -1 with errno, and then queue[1] is -1. */
int worker_start(int queue[static 2], void *(*run)(void *unused));

#endif
