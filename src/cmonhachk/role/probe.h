/*
 * Runs one round of the health check, which is called a "probe" here. A round makes one
 * verdict (clustercontrol/verdict.h): the role of this node's controller, and whether
 * users may be sent to this node. Read this header first, since it shows how the
 * modules of this folder fit together.
 *
 * Asking the local controller for its role is not enough. Its reply may contain no
 * role, a leader that is cut off goes on calling itself the leader, and a busy one may
 * need 10 s to reply, whereas HAProxy needs its answer within a second. So a round
 * takes these steps, and uses the last reply of any ping that is still open (pinger.h):
 *
 *  1. role.h finds the role that the local controller claims. mode.h tells a pool,
 *     which has no leader, from CMON HA.
 *  2. If the controller claims to lead, peers.h pings the other controllers, and
 *     quorum.h decides whether to believe the claim.
 *  3. clustercontrol/ui.h tries this node's web UI. If that web UI uses the leader's
 *     controller, follow.h finds out whether it reaches the leader.
 *
 * For example, a round on cc1 begins at 10:00:00.00, and its controller replies
 * "leader" within a few milliseconds. cc2 has replied 0.3 s ago, which makes a majority
 * of three, and the web UI answers. So the verdict is "leader". It is given to all
 * clients until 10:00:00.32. clustercontrol/timing.h has all such times.
 *
 * A probe owns the connections, and what is remembered of the peers between rounds. It
 * belongs to one thread; only the last three functions may be called from others.
 */
#ifndef CMONHA_ROLE_PROBE_H
#define CMONHA_ROLE_PROBE_H

#include <stdbool.h>

#include "clustercontrol/config.h"
#include "clustercontrol/verdict.h"

struct probe;

struct probe *probe_create(const struct config *config);
void probe_free(struct probe *probe);

/* One round, at most until the deadline. False, and no verdict, after probe_stop(). */
bool probe_round(struct probe *probe, clock_ms_t deadline, struct verdict *verdict);

/*
 * Between rounds: handles late replies until then, or until probe_wake() is called.
 * False after probe_stop().
 */
bool probe_idle(struct probe *probe, clock_ms_t until);

/* Another node doubts its own way to the leader, and needs fresh news of this one's. */
void probe_note_doubt(struct probe *probe);

void probe_wake(struct probe *probe);
/* Aborts the running round, and all later ones. */
void probe_stop(struct probe *probe);

#endif
