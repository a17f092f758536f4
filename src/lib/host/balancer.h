/*
 * With "vip = none", a proxy takes users while it passes the load balancer's check.
 * HAProxy answers that by itself, and fails it until a date that it is told. So a drain
 * holds and expires without the watcher, whereas the watcher must renew its own
 * verdict.
 */
#ifndef CMONHA_HOST_BALANCER_H
#define CMONHA_HOST_BALANCER_H

#include "cluster/cluster.h"

#define BALANCER_CHECK_PATH "/cmonha-ui/ready"

enum proxy_state {
	PROXY_UNKNOWN, /* also for a node that stands behind no load balancer */
	PROXY_OUT,
	PROXY_IN,
	PROXY_HEALTHY, /* it is in, and its watcher knows of no defect */
};

const char *proxy_state_name(enum proxy_state state);
/* `name` may be NULL. */
enum proxy_state proxy_state_find(const char *name);
bool proxy_takes_users(enum proxy_state state);

/* Returns the state of this host, which is the node of that name. */
enum proxy_state
balancer_find_state(const char *root, const struct cluster *cluster, const char *name);

/*
 * Tells the running HAProxy of the drain, and whether the node yields to a better one.
 */
void balancer_tell_haproxy(const char *root, bool yields);

/* Appends the configuration with which a new HAProxy knows the same from its start. */
void balancer_add_configuration(const char *root, struct text *configuration);

#endif
