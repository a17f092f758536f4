/*
 * The sockets behind holders.h and heartbeat.h: listens to advertisements beside
 * keepalived, and to what is said of the virtual IPs on their link, and asks who has
 * them. Never waits.
 */
#ifndef CMONHA_WATCH_VIP_MONITOR_H
#define CMONHA_WATCH_VIP_MONITOR_H

#include "vrrp/vrrp_instance.h"
#include "watch/heartbeat.h"
#include "watch/holders.h"
#include "watch/settings.h"

struct vip_monitor {
	struct vrrp_instance instance; /* as keepalived runs it */
	struct holders holders;
	struct neighbour_link link;
	struct heartbeats heartbeats;
	int heartbeat_link;  /* the socket; -1: none */
	int holder_priority; /* in the last advertisement */
	int adverts;         /* the socket; -1: none */
	unsigned interface;  /* the number of the one that was opened */
	size_t nameless;     /* holders that are no known peers */
	clock_ms_t handover; /* until when a node that resigned may still answer */
	clock_ms_t
	    election_due; /* by when a resignation must have a successor; 0: none */
	clock_ms_t next_names; /* when the peers are asked again because of them */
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

/* Reads what has arrived, and asks if that is due. */
void vip_monitor_run(
    struct vip_monitor *monitor, const struct settings *settings, bool is_active);

void vip_monitor_send_heartbeat(const struct vip_monitor *monitor,
    const struct settings *settings, const struct heartbeat *heartbeat);

#endif
