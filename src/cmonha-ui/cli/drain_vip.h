/*
 * Moves the virtual IP away from a node that is drained. The caller holds the lock.
 */
#ifndef CMONHA_CLI_DRAIN_VIP_H
#define CMONHA_CLI_DRAIN_VIP_H

#include "apply/context.h"
#include "vrrp/vrrp_directory.h"

struct drain_vip {
	struct vrrp_instance instance;
	bool was_holder;
	clock_ms_t replies_end;
	const char *holder; /* the node that has taken the virtual IP, or NULL */
};

/* Call it before the drain is recorded, at which the watcher may act at once. */
void drain_vip_prepare(struct drain_vip *move);

/* Returns false if the virtual IP has stayed or, without `force`, nobody has it. */
bool drain_vip_leave(const struct context *context, struct drain_vip *move, bool force);

/* Returns whether the node may have the virtual IP again, after the end of its drain.
 */
bool drain_vip_rejoin(void);

#endif
