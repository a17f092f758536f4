/*
 * Does the network I/O for three modules that decide about the virtual IP, and which do
 * none themselves so that they can be tested in every order of events.
 *
 *   packets                          go to            which decides
 *   VRRP advertisements, ARP or NDP  holders.h        whether another node has the
 *                                                     address although VRRP is silent
 *   advertisements, heartbeats       vrrp_priority.h  this node's VRRP priority
 *   heartbeats                       heartbeat.h      what each peer's state is
 *
 * keepalived tells other programs only of its own state, and not what it receives. So
 * the monitor has a raw socket that gets a copy of each advertisement. It counts only
 * those that keepalived accepts too (vrrp/vrrp_advert.h). Otherwise the watcher would
 * believe that all is well while keepalived is about to elect a second active node.
 *
 * For example, cc1 is active, but its keepalived sends wrong checksums, as that of
 * Ubuntu 22.04 does. The monitor on cc2 does not pass those advertisements on, and
 * notes the sender for `status`. holders.h then has it ask by ARP who has the virtual
 * IP. cc1 answers, so cc2 stays a standby.
 *
 * No function blocks.
 */
#ifndef CMONHA_FAILOVER_VIP_MONITOR_H
#define CMONHA_FAILOVER_VIP_MONITOR_H

#include "failover/heartbeat.h"
#include "failover/holders.h"
#include "failover/vrrp_priority.h"
#include "failover/settings.h"
#include "vrrp/vrrp_instance.h"

struct vip_monitor {
	/* The VRRP instance as the running keepalived has loaded it. */
	struct vrrp_instance instance;
	struct holders holders;
	struct vrrp_priority priority;
	struct neighbour_link link;
	struct heartbeats heartbeats;
	/*
	 * The caller sets this while the host has the node's own address. A host
	 * without it, such as a clone, must not act as the node, and sends only ARP
	 * probes for the virtual IPs, which name no sender.
	 */
	bool may_speak;
	int heartbeat_link;  /* the socket for broadcast heartbeats, or -1 */
	int holder_priority; /* the priority in the last advertisement */
	int adverts;         /* the socket for IP protocol 112, or -1 */
	unsigned interface;  /* the index of the opened interface */
	/*
	 * The number of machines that have a virtual IP, and are not known to be peers.
	 */
	size_t nameless;
	/*
	 * A node that has resigned keeps the address for some seconds, and may still
	 * answer for it until this time.
	 */
	clock_ms_t handover;
	/*
	 * When the active node resigns, another must have taken over by this time. It
	 * is 0 while no election is awaited.
	 */
	clock_ms_t election_due;
	/*
	 * The time of the next ARP queries for the peers' own addresses, whose answers
	 * show which peer has a holder's MAC address.
	 */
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
 * Opens the sockets for a new VRRP instance or interface. Returns 0, or -1 with errno
 * set. After a failure no holder is found, and keepalived decides alone.
 */
int vip_monitor_open(struct vip_monitor *monitor, const struct settings *settings);

/*
 * Reads the packets that have arrived, and asks who has the virtual IPs if a query is
 * due.
 */
void vip_monitor_run(
    struct vip_monitor *monitor, const struct settings *settings, bool is_active);

/* Sends the heartbeat to each peer, and also broadcasts it if a node needs that. */
void vip_monitor_send_heartbeat(const struct vip_monitor *monitor,
    const struct settings *settings, const struct heartbeat *heartbeat);

#endif
