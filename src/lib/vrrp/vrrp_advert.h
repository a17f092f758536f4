/*
 * Reads and writes the advertisements of VRRP version 2 (RFC 3768) and version 3
 * (RFC 5798) as keepalived does.
 */
#ifndef CMONHA_VRRP_VRRP_ADVERT_H
#define CMONHA_VRRP_VRRP_ADVERT_H

#include "vrrp/vrrp_instance.h"
#include "vrrp/vrrp_socket.h"

#define VRRP_ADVERT_MAX (8 + 16 * VRRP_ADDRESSES_MAX)

struct vrrp_advert {
	int priority;
	int interval; /* in milliseconds */
};

/* What the keepalived that runs an instance does with a packet. */
enum vrrp_reception {
	VRRP_ACCEPTED,
	VRRP_DROPPED,
	VRRP_WRONG_CHECKSUM /* dropped for that reason alone, in version 3 */
};

/* Fills `advert` unless the result is VRRP_DROPPED. */
enum vrrp_reception vrrp_advert_read(const struct vrrp_instance *instance,
    const struct vrrp_packet *packet, struct vrrp_advert *advert);

/*
 * Writes the advertisement with priority 0 by which this node resigns, without an IP
 * header, to be sent from the instance's own address to the peer. Returns its length.
 */
size_t vrrp_advert_write_resignation(const struct vrrp_instance *instance,
    const struct address *peer, unsigned char bytes[static VRRP_ADVERT_MAX]);

#endif
