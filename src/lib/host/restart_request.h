/*
 * The watcher's request that a HAProxy be restarted. Its sandbox does not let it test a
 * configuration, so the inspection carries the request out (inspect/haproxy_restart.h).
 * All paths are below the directory `root`.
 */
#ifndef CMONHA_HOST_RESTART_REQUEST_H
#define CMONHA_HOST_RESTART_REQUEST_H

#include <sys/types.h>

#include "cluster/services.h"

/* The request applies only to the given master process. */
void restart_request_make(const char *root, enum service service, pid_t master);

bool restart_request_exists(const char *root, enum service service);

/* Removes the request and returns its process ID, or 0 if there is no request. */
pid_t restart_request_remove(const char *root, enum service service);

#endif
