/*
 * Puts an incident into words. An "incident" is a group of related events in the
 * cluster's history, such as the loss of a node and the failover after it; analysis.h
 * finds those groups. It may include an "outage", a time in which users were not
 * served. The result is one line of the command `cmonha-ui history` and of the
 * cluster's status page, for example:
 *
 *   cc1 (leader, virtual IP) was lost; leader cc1 -> cc2; virtual IP cc1 -> cc2;
 *   fully recovered after 4 min 43 s
 *
 * The "leader" is the node whose daemon cmon ClusterControl has elected to serve the
 * data, which is unrelated to VRRP. A node is "lost" when it stops answering.
 *
 * The module does no I/O. A node is identified by a small number, its "slot", and a
 * node_set has one bit for each slot (names.h).
 */
#ifndef CMONHA_HISTORY_INCIDENT_H
#define CMONHA_HISTORY_INCIDENT_H

#include "history/timeline.h"

/*
 * A move of the leadership or of the virtual IP from one node to another. Both are
 * slots, and `to` is NOBODY if there was no move.
 */
struct move {
	int from, to;
};

/* What the records tell of a node that has stopped answering; see loss.h. */
enum loss {
	LOSS_UNEXPLAINED, /* such as a loss of power or of the network */
	LOSS_SHUTDOWN,
	LOSS_OF_CHECK, /* the node has kept running */
};

/* An incident has at most one outage. Times are milliseconds since the Epoch. */
struct incident {
	/* The incident began at this time, with its first event or its outage. */
	int64_t began;
	/*
	 * The cluster has fully recovered at this time: no node was down any more, or
	 * "drained", that is, taken out of service for maintenance. It is 0 until then.
	 */
	int64_t whole;
	/* This is the event that describes the outage, or NULL if none was found. */
	const struct event *outage;
	/* This is the event that has caused the incident, or NULL if none is known. */
	const struct event *cause;
	/* This is the slot of the node to which `cause` has happened. */
	int subject;
	/* This counts if the cause is the loss of that node. */
	enum loss loss;
	/* Before the incident, `subject` was the leader, or had the virtual IP. */
	bool was_leader, was_holder;
	/*
	 * An administrator has caused the incident on purpose: by draining a node,
	 * applying a configuration, or removing a node from the cluster.
	 */
	bool is_planned;
	/* The outage lasts beyond the end of the time that is reported on. */
	bool is_ongoing;
	/*
	 * For some time around the incident, the nodes' test requests could not tell
	 * whether users were served, so an outage could have gone unseen.
	 */
	bool is_unmeasured;
	/* These are the moves of the leadership and of the virtual IP. */
	struct move leader, holder;
	/* These nodes were lost during the incident. */
	node_set lost;
	/* These nodes were already down when the incident began. */
	node_set down_before;
	/*
	 * Where an external load balancer replaces the virtual IP, these nodes have
	 * stopped accepting its users without having been drained. Their users have
	 * waited until the load balancer noticed, which no node can measure.
	 */
	node_set lost_proxies;
};

/*
 * Returns {began_ms, waited_ms, outage_began_ms, planned, cause, leader, virtual_ip,
 * whole_ms, ongoing, text} for json_decref(), as status.schema.json documents it.
 * `text` is the line shown above. `names` translates the slots into the nodes' names.
 */
json_t *incident_describe(const struct incident *incident, const struct names *names);

#endif
