/*
 * Decides whether a defective proxy asks the site's load balancer to send users
 * elsewhere. A proxy is a node that runs our HAProxy.
 *
 * With "vip = none" there is no virtual IP, no keepalived and no nftables table. A load
 * balancer sends users to every proxy that passes its health check, which HAProxy
 * answers (conf/haproxy/ready.cfg). This module then does the job that impairment.h
 * does for a virtual IP. The proxies' heartbeats do not cross routers, so each proxy
 * learns the others' states over HTTP, from the daemon cmonhachk on each node
 * (host/balancer.h).
 *
 * It would be simplest to fail the balancer's check at any defect. But while
 * ClusterControl's controllers are electing a leader, no proxy has a usable backend, so
 * all have the same defect. The balancer would then have no server, and users would get
 * its error in place of our page that explains the election. So a proxy withdraws only
 * if another one may be better:
 *
 *  - Another proxy reports that it is healthy. For example, from 0 s a firewall keeps
 *    cc1 from reaching any web UI, while cc2 goes on reporting no defect. At 5 s cc1
 *    sets `yields`, fails the balancer's check, and loses its users. The delay gives
 *    cc2 time to report the defect too, if both share it.
 *  - Or this proxy cannot reach so many nodes that they may have elected a leader among
 *    themselves. It then withdraws at once, since no report can arrive.
 *
 * The proxy passes the check again as soon as its defect or that reason has ended. For
 * "cmonha-ui status" and the history, every proxy that passes counts as an active node.
 * The module does no I/O.
 */
#ifndef CMONHA_FAILOVER_WITHDRAWAL_H
#define CMONHA_FAILOVER_WITHDRAWAL_H

#include "failover/impairment.h"
#include "host/balancer.h"

/* If all proxies share a defect, each has reported it within this time. */
#define WITHDRAWAL_SECONDS 5

/* The input of one tick. */
struct withdrawal_facts {
	const struct cluster *cluster;
	const struct node *self;
	enum defect defect;
	/*
	 * This node has reached another node at some time. The first node of a new
	 * cluster has not, and is alone without being cut off.
	 */
	bool has_joined;
	/* For each node, the state that its health check has reported last. */
	const enum proxy_state *proxies;
	/*
	 * For each node, how many queries in a row its health check has not answered.
	 */
	const int *silences;
};

/* The state between ticks. It starts zeroed. */
struct withdrawal {
	enum defect defect;
	/*
	 * The seconds in a row in which another proxy may have been better than this
	 * one.
	 */
	int worse;
	bool is_impaired; /* `worse` has reached WITHDRAWAL_SECONDS */
	/*
	 * The result: this proxy must fail the load balancer's check. It is impaired,
	 * and the setting yield_when_impaired is on.
	 */
	bool yields;
};

/* Call this once a second. */
void
withdrawal_tick(struct withdrawal *withdrawal, const struct withdrawal_facts *facts);

#endif
