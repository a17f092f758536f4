/*
 * The watcher's request that a HAProxy be restarted. Its sandbox does not let it test a
 * configuration, so the inspection carries the request out (inspect/haproxy_restart.h).
 * All paths are below the directory `root`.
 */
#ifndef CMONHA_HOST_RESTART_REQUEST_H
#define CMONHA_HOST_RESTART_REQUEST_H

#include <sys/types.h>

#include "cluster/services.h"

/* It applies to that master process alone. */
void restart_request_make(const char *root, enum service service, pid_t master);

bool restart_request_exists(const char *root, enum service service);

/* Removes it, and returns its process; 0 if there is none. */
pid_t restart_request_remove(const char *root, enum service service);

#endif
