/*
 * Decides whether a defective proxy asks the site's load balancer to send users
 * elsewhere. A proxy is a node that runs our HAProxy. It has a "defect" while it cannot
 * serve users, for example because it reaches no usable backend.
 *
 * Where the nodes are in different subnets, no address can move between them. With "vip
 * = none" there is therefore no virtual IP and no keepalived. A load balancer sends
 * users to every proxy that passes the balancer's check, which HAProxy answers
 * (conf/haproxy/ready.cfg). A proxy gets rid of its users by failing that check. Each
 * proxy learns once a second whether the others have a defect, by asking the daemon
 * cmonhachk on each node (host/balancer.h).
 *
 * It would be simplest to fail the balancer's check at any defect. But while
 * ClusterControl's controllers are electing a leader, no proxy has a usable backend, so
 * all have the same defect. The balancer would then have no server, and users would get
 * its error in place of our page that explains the election. So a proxy with a defect
 * withdraws only in two cases:
 *
 *  - Another proxy has reported for 5 s that it is healthy. For example, from 0 s a
 *    firewall keeps cc1 from reaching any backend, while cc2 goes on reporting no
 *    defect. At 5 s cc1 sets `yields`, fails the balancer's check, and loses its users.
 *    The delay gives cc2 time to report the defect too, if both share it.
 *  - The nodes that this proxy cannot reach are a majority of the controllers, so they
 *    may have a leader and serve users. A node counts as unreachable after three
 *    unanswered queries. No report can arrive then, so the proxy withdraws without the
 *    delay.
 *
 * The proxy passes the check again as soon as its defect or that case has ended. With
 * the setting "yield_when_impaired = no" it never withdraws, and only reports that it
 * is impaired. The module does no I/O.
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
	/* For each node, the state that its cmonhachk has reported last. */
	const enum proxy_state *proxies;
	/* For each node, how many queries in a row its cmonhachk has not answered. */
	const int *silences;
};

/* The state between ticks. It starts zeroed. */
struct withdrawal {
	enum defect defect; /* a copy of the latest input, for the reports */
	/*
	 * The seconds in a row for which one of the two cases above has held. The
	 * second case raises it to WITHDRAWAL_SECONDS at once.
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
