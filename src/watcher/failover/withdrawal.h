/*
 * Decides whether a proxy behind a load balancer fails its check because of a defect.
 * It does so only if another proxy may serve, so that users still get the no-leader
 * page when all share the fault. The module is pure.
 */
#ifndef CMONHA_FAILOVER_WITHDRAWAL_H
#define CMONHA_FAILOVER_WITHDRAWAL_H

#include "failover/impairment.h"
#include "host/balancer.h"

/* The other proxies have reported a fault that all share within this time. */
#define WITHDRAWAL_SECONDS 5

struct withdrawal_facts {
	const struct cluster *cluster;
	const struct node *self;
	enum defect defect;
	bool has_joined; /* this node has ever heard another */
	/*
	 * By node: what its check said last, and how many queries it has missed since.
	 */
	const enum proxy_state *proxies;
	const int *silences;
};

/* This structure starts zeroed. */
struct withdrawal {
	enum defect defect;
	int worse; /* the seconds for which another proxy may have been better */
	bool is_impaired;
	bool yields; /* it is impaired, and the cluster file lets it act on that */
};

/* Call this once a second. */
void
withdrawal_tick(struct withdrawal *withdrawal, const struct withdrawal_facts *facts);

#endif
