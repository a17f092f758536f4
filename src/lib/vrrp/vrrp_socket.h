/*
 * Sends and receives packets of IP protocol 112 alongside keepalived: every raw socket
 * gets a copy of what the firewall lets in. This needs CAP_NET_RAW.
 *
 * Only the active node advertises, so the other directions are tested with an echo,
 * which the watcher returns. The echo has router ID 0, which no VRRP router has, so all
 * routers ignore it.
 */
#ifndef CMONHA_VRRP_VRRP_SOCKET_H
#define CMONHA_VRRP_VRRP_SOCKET_H

#include <stddef.h>

#include "base/address.h"

#define VRRP_PROTOCOL   112
#define VRRP_IPV4_GROUP "224.0.0.18"

enum vrrp_echo { VRRP_ECHO_REQUEST, VRRP_ECHO_REPLY };

struct vrrp_packet {
	struct address sender;
	struct address destination; /* AF_UNSPEC in IPv6 */
	unsigned interface;         /* the index of the one at which it has arrived */
	unsigned char bytes[1500];  /* without the IP header */
	size_t length;              /* 0 if a router has forwarded it */
};

/*
 * Opens a non-blocking socket. With `own`, it sends from that address and receives only
 * packets sent to it.
 */
int vrrp_socket_open(int family, const struct address *own);

/* Makes the socket receive multicast advertisements on the interface too. */
void vrrp_socket_join(int fd, int family, const char *interface);

/* Returns false if there is no packet. */
bool vrrp_socket_receive(int fd, struct vrrp_packet *packet);

/* An error is treated like a lost packet. */
void
vrrp_socket_send(int fd, const struct address *to, const void *bytes, size_t length);
void vrrp_socket_send_echo(int fd, const struct address *to, enum vrrp_echo kind);
bool vrrp_packet_is_echo(const struct vrrp_packet *packet, enum vrrp_echo kind);

#endif
