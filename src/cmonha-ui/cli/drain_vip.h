/*
 * Moves the virtual IP away from a node that is being "drained": the command `cmonha-ui
 * drain` takes it out of service before its maintenance.
 *
 * Making keepalived resign is not enough. A client that waits for the reply to a write
 * request, such as one that starts a ClusterControl job, would lose its connection, and
 * some clients then send the job again. So after keepalived has given the address up,
 * it stays on the loopback interface for 3 s (vrrp/handover.h), which lets this node go
 * on sending on the open connections. In that time each write request gets either its
 * reply, or an error that no client retries (hooks/last_answers.h).
 *
 * For example, cc1 has the virtual IP, and its drain gets to this step at 10:00:00:
 *
 *  1. Write requests that have already waited for 10 s get the error at once. Otherwise
 *     HAProxy might send a TCP keep-alive for them after the move, and the next node
 *     with the address would reset their connections. cc1 then adds the address to lo.
 *  2. The caller records the drain in a file (host/drain.h). cc1 wakes its watcher, our
 *     root daemon that steers keepalived. The watcher reads that file and makes
 *     keepalived resign, and cc2 takes the address a moment later.
 *  3. The remaining write requests may get their replies until 10:00:02.5. Those that
 *     still wait then get the error.
 *  4. If no other node has taken the address after about 6 s, the caller undoes the
 *     drain, unless it has --force.
 *
 * The caller of these functions holds the lock that lets only one command at a time
 * change this node.
 */
#ifndef CMONHA_CLI_DRAIN_VIP_H
#define CMONHA_CLI_DRAIN_VIP_H

#include "apply/context.h"
#include "vrrp/vrrp_directory.h"

/* The state of one move. It starts zeroed. */
struct drain_vip {
	/* This describes keepalived's VRRP instance, with its virtual addresses. */
	struct vrrp_instance instance;
	/* This node had the virtual IP when the drain began. */
	bool was_holder;
	/* Write requests may wait for their replies until this time, by clock_now(). */
	clock_ms_t replies_end;
	/* This is the name of the node that has taken the virtual IP, or NULL. */
	const char *holder;
};

/*
 * Does step 1. Call it before the drain is recorded, because the watcher may act on
 * that record at once.
 */
void drain_vip_prepare(struct drain_vip *move);

/*
 * Wakes the watcher, and does step 3 and the wait of step 4. Returns true if the
 * address has moved, or if this node never had it. Returns false if this node still has
 * it. Without `force`, the option --force, it also returns false if no other node has
 * taken it. `context` has the configuration, by which the other nodes are asked.
 */
bool drain_vip_leave(const struct context *context, struct drain_vip *move, bool force);

/*
 * Wakes the watcher after the end of a drain. Returns whether keepalived runs and has
 * left the FAULT state, so that the node may have the virtual IP again.
 */
bool drain_vip_rejoin(void);

#endif
