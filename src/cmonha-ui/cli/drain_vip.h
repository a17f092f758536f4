/*
 * Moves the virtual IP away from a node that is being drained.
 *
 * Making keepalived resign is not enough. A client that waits for the reply to a write
 * request, such as a new job, would lose its connection, and some clients then send the
 * job again. So the address stays on the loopback interface for 3 s (vrrp/handover.h).
 * In that time each write request gets either its reply, or an error that no client
 * retries (hooks/last_answers.h).
 *
 * For example, cc1 has the virtual IP, and its drain gets to this step at 10:00:00:
 *
 *  1. Write requests that have already waited for 10 s get the error at once. cc1 then
 *     adds the address to lo.
 *  2. The caller records the drain (host/drain.h). cc1 wakes its watcher, which makes
 *     keepalived resign, and cc2 takes the address a moment later.
 *  3. The remaining write requests may get their replies until 10:00:02.5. Those that
 *     still wait then get the error.
 *  4. If no other node has taken the address after about 6 s, the caller undoes the
 *     drain, unless it has --force.
 *
 * The caller of these functions holds the node's lock.
 */
#ifndef CMONHA_CLI_DRAIN_VIP_H
#define CMONHA_CLI_DRAIN_VIP_H

#include "apply/context.h"
#include "vrrp/vrrp_directory.h"

/* The state of one move. It starts zeroed. */
struct drain_vip {
	struct vrrp_instance instance;
	/* This node had the virtual IP when the drain began. */
	bool was_holder;
	/* Write requests may wait for their replies until this time. */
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
 * Waits until the virtual IP has moved. Returns false if this node still has it.
 * Without `force`, it also returns false if no other node has taken it.
 */
bool drain_vip_leave(const struct context *context, struct drain_vip *move, bool force);

/*
 * Wakes the watcher after the end of a drain. Returns whether keepalived runs and has
 * left the FAULT state, so that the node may have the virtual IP again.
 */
bool drain_vip_rejoin(void);

#endif
