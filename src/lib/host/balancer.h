/*
 * Controls the health check that an external load balancer makes of this proxy. With
 * "vip = none" there is no virtual IP, and a proxy gets users for as long as it answers
 * BALANCER_CHECK_PATH with status 200.
 *
 * HAProxy answers that check by itself (conf/haproxy/ready.cfg), and must fail it in
 * two cases: the node is drained (drain.h), or its watcher has found a defect and
 * yields to a better proxy (failover/withdrawal.h). A switch that is turned on and off
 * is not enough, because a watcher that dies would leave it off for good. So HAProxy is
 * told a date, and fails the check until then. A drain thus holds and expires without
 * the watcher, whereas the watcher must keep renewing its own decision.
 *
 * For example, cc1 is drained at 10:00 for 30 minutes. Its HAProxy answers with 503
 * until 10:30, even if the watcher stops. At 11:00:00 the watcher of cc2 yields, and
 * from then on sets a date 5 s ahead every second. It is killed at 11:00:20, and by
 * 11:00:25 cc2 passes the check again.
 */
#ifndef CMONHA_HOST_BALANCER_H
#define CMONHA_HOST_BALANCER_H

#include "cluster/cluster.h"

#define BALANCER_CHECK_PATH "/cmonha-ui/ready"

/*
 * Whether a proxy takes users. The health check tells the other nodes' watchers in a
 * header.
 */
enum proxy_state {
	/* The state is not known, or the node stands behind no load balancer. */
	PROXY_UNKNOWN,
	PROXY_OUT,     /* The proxy fails the load balancer's check. */
	PROXY_IN,      /* The proxy passes the load balancer's check. */
	PROXY_HEALTHY, /* It passes, and its watcher knows of no defect. */
};

/* Returns the word for a state that other nodes read: "sound" for PROXY_HEALTHY. */
const char *proxy_state_name(enum proxy_state state);
/* Returns the state for such a word, or PROXY_UNKNOWN for any other text or NULL. */
enum proxy_state proxy_state_find(const char *name);
bool proxy_takes_users(enum proxy_state state);

/*
 * Returns the state of this host, which is the node `name`. The proxy is out if it is
 * drained, if HAProxy does not listen, or if its watcher says so.
 */
enum proxy_state
balancer_find_state(const char *root, const struct cluster *cluster, const char *name);

/*
 * Gives the running HAProxy the date until which it must fail the check. That is the
 * end of the drain, if there is one. With `yields` it is at least 5 s from now.
 */
void balancer_tell_haproxy(const char *root, bool yields);

/*
 * Appends configuration that gives a new HAProxy that date from its start, so that a
 * reload or a reboot does not let users in for a moment.
 */
void balancer_add_configuration(const char *root, struct text *configuration);

#endif
