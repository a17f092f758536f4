/*
 * Checks whether anybody can be served after an apply. Services that run as planned are
 * not enough for that: some controller must be known to have the cluster's data.
 */
#ifndef CMONHA_APPLY_USERS_SERVED_H
#define CMONHA_APPLY_USERS_SERVED_H

#include "history/span.h"
#include "overview/query.h"

#define USERS_LOST "users were served before the change, and are not now: "

/*
 * Warns, with the reason, if controllers reply without a role and no node has the data.
 * In that case it first waits as long as an election takes.
 */
void users_served_check(const struct cluster *cluster);

/*
 * Returns whether a controller's data reaches users, by the nodes' answers. Otherwise
 * it appends the reason.
 */
bool users_served_judge(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], struct text *reason);

/* Returns false if every controller is known to be stopped, so that waiting is futile.
 */
bool users_served_is_possible(
    const struct cluster *cluster, const struct answer answers[static NODES_MAX]);

/*
 * Returns whether the nodes know that nobody is served, for another reason than an
 * election. `earlier` is the cluster before a change, or NULL. A majority that is
 * missing after one controller was added does not count either, since that controller
 * must be in the file before it may join CMON HA.
 */
bool users_served_is_outage(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const struct cluster *earlier);

/*
 * These work like users_served_judge(), but the node that has the data must answer. The
 * second asks the nodes itself.
 */
bool users_served_is_known(
    const struct cluster *cluster, const struct answer answers[static NODES_MAX]);
bool users_served_now(const struct cluster *cluster);

struct users_wait {
	const struct cluster *cluster;
	const struct cluster *earlier; /* as for users_served_is_outage() */
	/* Whether other nodes still have `earlier`, and may serve by that. */
	bool is_partial;
	/* Is called between the queries, and returns false to give up; may be NULL. */
	bool (*goes_on)(void *context);
	void *context;
};

/*
 * Waits after a change until a controller's data reaches users, for longer than an
 * election takes. Unless the result is USERS_SERVED, `reason` says why. The result is
 * USERS_NOT_SERVED only if users_served_is_outage() holds at the end.
 */
enum service_level
users_served_await(const struct users_wait *wait, struct text *reason);

#endif
