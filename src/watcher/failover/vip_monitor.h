/*
 * Owns the sockets behind holders.h and heartbeat.h. It listens to advertisements
 * alongside keepalived and to messages about the virtual IPs on their link, and asks
 * who has those addresses. No function blocks.
 */
#ifndef CMONHA_FAILOVER_VIP_MONITOR_H
#define CMONHA_FAILOVER_VIP_MONITOR_H

#include "failover/heartbeat.h"
#include "failover/holders.h"
#include "failover/vrrp_priority.h"
#include "failover/settings.h"
#include "vrrp/vrrp_instance.h"

struct vip_monitor {
	struct vrrp_instance instance; /* as keepalived runs it */
	struct holders holders;
	struct vrrp_priority priority;
	struct neighbour_link link;
	struct heartbeats heartbeats;
	/*
	 * The caller sets this while the host has the node's address. Otherwise the
	 * monitor sends only the anonymous queries for the virtual IPs.
	 */
	bool may_speak;
	int heartbeat_link;  /* the socket; -1: none */
	int holder_priority; /* the priority in the last advertisement */
	int adverts;         /* the socket; -1: none */
	unsigned interface;  /* the index of the opened interface */
	size_t nameless;     /* the number of holders that are not known peers */
	clock_ms_t handover; /* a node that resigned may answer until this time */
	/*
	 * A node that resigned must have a successor by this time; 0 if none is
	 * awaited.
	 */
	clock_ms_t election_due;
	/* At this time the peers are queried again about nameless holders. */
	clock_ms_t next_names;
	/* The last sender of a wrong checksum, and when that advertisement expires. */
	struct address garbling_peer;
	clock_ms_t garbled_until;
};

#define VIP_MONITOR_CLOSED                                                             \
	{                                                                              \
		.link.fds = {-1, -1}, .adverts = -1, .heartbeat_link = -1              \
	}

/*
 * Opens the sockets for a new instance or interface. Returns 0, or -1 with errno as
 * neighbour_open() does; then no holder is found, and keepalived decides alone.
 */
int vip_monitor_open(struct vip_monitor *monitor, const struct settings *settings);

/*
 * Reads the packets that have arrived, and asks who has the virtual IPs if a query is
 * due.
 */
void vip_monitor_run(
    struct vip_monitor *monitor, const struct settings *settings, bool is_active);

void vip_monitor_send_heartbeat(const struct vip_monitor *monitor,
    const struct settings *settings, const struct heartbeat *heartbeat);

#endif
