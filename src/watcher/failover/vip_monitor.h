/*
 * Does the network I/O for three modules that decide about the virtual IP. They belong
 * to the watcher, our daemon that steers keepalived on each node, and do no I/O
 * themselves so that they can be tested in every order of events. A cluster may have
 * several virtual IPs, which move together.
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
 * notes the sender for "cmonha-ui status". holders.h finds that no advertisement
 * arrives, and makes the monitor ask by ARP who has the virtual IP. cc1 answers. The
 * watcher therefore puts the keepalived of cc2 into the FAULT state before it can elect
 * itself.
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
	struct neighbour_link link; /* the sockets for ARP and NDP */
	struct heartbeats heartbeats;
	/*
	 * The caller sets this while the machine has the fixed IP address that the
	 * cluster file gives this node. A copy of the node's disk that was started at
	 * another address must not act as the node. It sends only ARP probes for the
	 * virtual IPs, which name no sender.
	 */
	bool may_speak;
	int heartbeat_link; /* the socket for broadcast heartbeats, or -1 */
	/* The priority in the last advertisement that keepalived has accepted. */
	int holder_priority;
	int adverts;        /* the socket for IP protocol 112, or -1 */
	unsigned interface; /* the index of the opened interface */
	/*
	 * The number of machines that have a virtual IP, and are not known to be peers.
	 */
	size_t nameless;
	/*
	 * A peer that has resigned, by advertising the priority 0, keeps the address
	 * for some seconds. Until this time its ARP answers are not reported as a
	 * conflict.
	 */
	clock_ms_t handover;
	/*
	 * If the active node resigns or falls silent, another must have taken over by
	 * this time. If none has, this node's keepalived hangs, and is restarted. The
	 * time is 0 until an advertisement has arrived in keepalived's present state.
	 */
	clock_ms_t election_due;
	/*
	 * The time of the next ARP queries for the peers' own addresses, whose answers
	 * show which peer has a holder's MAC address.
	 */
	clock_ms_t next_names;
	/*
	 * The last sender of a wrong checksum, and the time until which that is
	 * reported.
	 */
	struct address garbling_peer;
	clock_ms_t garbled_until;
	/*
	 * The time until which it is reported that advertisements arrive at another
	 * interface than keepalived's.
	 */
	clock_ms_t misdirected_until;
};

/* The initial value of a struct vip_monitor. */
#define VIP_MONITOR_CLOSED                                                             \
	{                                                                              \
		.link.fds = {-1, -1}, .adverts = -1, .heartbeat_link = -1              \
	}

/*
 * Closes the sockets, and opens them again for a new VRRP instance or interface.
 * Returns 0, or -1 with errno set. After a failure no other machine with the address is
 * found, and keepalived decides alone.
 */
int vip_monitor_open(struct vip_monitor *monitor, const struct settings *settings);

/*
 * Reads the packets that have arrived, and asks who has the virtual IPs if a query is
 * due.
 */
void vip_monitor_run(
    struct vip_monitor *monitor, const struct settings *settings, bool is_active);

/*
 * Sends the heartbeat to each peer by IP. It is also broadcast as an Ethernet frame
 * while some node misses the heartbeats by IP.
 */
void vip_monitor_send_heartbeat(const struct vip_monitor *monitor,
    const struct settings *settings, const struct heartbeat *heartbeat);

#endif
