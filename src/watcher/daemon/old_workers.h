/*
 * The HAProxy workers that a reload has replaced. They finish what they have begun, as
 * long as hard-stop-after allows, but check no server any more.
 */
#ifndef CMONHA_DAEMON_OLD_WORKERS_H
#define CMONHA_DAEMON_OLD_WORKERS_H

#include "base/text.h"
#include "cluster/cluster.h"
#include "cluster/services.h"

/* On the machine below the directory `root`. */
int old_workers_count(const char *root, enum service service);

/*
 * Call this once a second. It closes their connections to a node that is down, which
 * may be a former leader. `report` has the "show info" and "show stat" of the present
 * worker.
 */
void old_workers_close(const struct cluster *cluster, const struct text *report);

/* Does the same for the leader port, whose present worker it asks by itself. */
void old_workers_close_at_leader_port(void);

#endif
