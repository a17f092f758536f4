/*
 * What one node reports at /status, whatever its version: the questions that take more
 * than one member. Never judges (see judgement.h).
 */
#ifndef CMONHA_OVERVIEW_VIEW_H
#define CMONHA_OVERVIEW_VIEW_H

#include "base/address.h"
#include "base/member.h"
#include "base/text.h"
#include "cluster/cluster.h"

/* In all of these `status` may be NULL: the node has not answered. */

/*
 * Whether users get the data of its controller: where every node's web UI follows the
 * leader, the leader's alone.
 */
bool view_has_data(const json_t *status);

/* Whether its controller says that it is the leader, and yet users may not be sent to
 * it. */
bool view_claims_to_lead(const json_t *status);

/* Whether its controller is known to run. */
bool view_controller_runs(const json_t *status);

/* Whether it has this virtual IP. */
bool view_has_vip(const json_t *status, const struct address *vip);

/*
 * Returns whether it has the first virtual IP, or else passes the load balancer's
 * check.
 */
bool view_takes_users(const json_t *status, const struct cluster *cluster);

/* Whether its HAProxy answers, and its keepalived is not known to be stopped. */
bool view_runs_proxy(const json_t *status);

/* Whether it has the virtual IP or would take it, and can serve there. */
bool view_is_healthy_proxy(const json_t *status);

/* How many connections its HAProxy has to the node of that name. */
unsigned view_count_sessions(const json_t *status, const char *name);
/* And how many requests in about the last minute: no number of people. */
unsigned view_count_recent(const json_t *status, const char *name);

/* Whether its HAProxy sends users to the node of that name; and to any node. */
bool view_has_server(const json_t *status, const char *name);
bool view_has_any_server(const json_t *status, const struct cluster *cluster);

/*
 * A row for a table, for json_decref(): `role`, `reason`, `explanation`, `version`, the
 * virtual IPs that it has (`vips`), and the servers of its HAProxy that have had
 * requests lately, each once, or "idle" (`users`). All are strings; "-" where there is
 * none, or nothing is known.
 */
json_t *view_make_row(const json_t *status);

/*
 * Whether its controller calls itself a follower although the judgement knows no
 * leader. The following sentence then takes the place of the node's own explanation.
 */
bool view_awaits_leader(const json_t *status, const json_t *judged);
#define VIEW_AWAITS_LEADER "Its controller is running, and waits for a leader."

/* Whether it remembers a drain of that other node which has not ended. */
bool view_knows_drain(const json_t *status, const char *name);

#endif
