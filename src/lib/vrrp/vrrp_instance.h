/*
 * This package's VRRP instance. It is read from keepalived.conf, not from the cluster
 * file: the administrator's template may say something else.
 */
#ifndef CMONHA_VRRP_VRRP_INSTANCE_H
#define CMONHA_VRRP_VRRP_INSTANCE_H

#include <net/if.h>
#include <stddef.h>

#include "base/address.h"

#define VRRP_ADDRESSES_MAX 64
/* A node that resigns cleanly may still answer for this long; see vrrp/handover.h. */
#define VRRP_LINGER_SECONDS 3

struct vrrp_addresses {
	struct address at[VRRP_ADDRESSES_MAX];
	int lengths[VRRP_ADDRESSES_MAX]; /* of their prefixes; -1: none is given */
	size_t count;
};

struct vrrp_instance {
	char interface[IF_NAMESIZE];
	int router_id;
	int version;        /* 2 or 3 */
	int interval;       /* the advertisement interval in milliseconds */
	int missed_adverts; /* so many begin an election */
	struct address own; /* unicast_src_ip; AF_UNSPEC: none */
	/* `vips` has all virtual IPs, and `advertised` those that are not excluded. */
	struct vrrp_addresses vips, advertised;
	struct vrrp_addresses peers; /* empty: any sender, by multicast */
};

/* An instance that is missing, or is not understood, has no virtual IPs. */
void vrrp_instance_parse(const char *configuration, struct vrrp_instance *instance);

/* Returns the index of the address, or -1. */
int
vrrp_addresses_find(const struct vrrp_addresses *list, const struct address *address);

/* Returns whether both instances have virtual IPs, and share none. */
bool
vrrp_instance_moves(const struct vrrp_instance *from, const struct vrrp_instance *to);

#endif
