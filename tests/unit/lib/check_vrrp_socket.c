/* A packet that a router has forwarded is received as empty, in both families. */
#include "vrrp/vrrp_socket.h"

#include <net/if.h>
#include <netinet/in.h>
#include <poll.h>

#include "base/file.h"
#include "own_network.h"
#include "unit.h"

static const struct {
	const char *address;
	int hops;
	bool is_accepted;
} packets[] = {
    {"127.0.0.1", 255, true},
    {"127.0.0.1", 254, false},
    {"::1", 255, true},
    {"::1", 254, false},
    {"::1", 64, false},
};

static void
set_hops(int fd, int family, int hops)
{
	ck_assert_int_eq(
	    setsockopt(fd, family == AF_INET ? IPPROTO_IP : IPPROTO_IPV6,
		family == AF_INET ? IP_TTL : IPV6_UNICAST_HOPS, &hops, sizeof(hops)),
	    0);
}

TEST_EACH(only_neighbours_are_heard, COUNT_OF(packets))
{
	AUTO_CLOSE int fd = -1;
	struct vrrp_packet packet;
	struct address own;

	if (!own_network_enter())
		return;
	ck_assert(!address_parse(packets[_i].address, &own));
	fd = vrrp_socket_open(own.family, &own);
	ck_assert_int_ge(fd, 0);
	set_hops(fd, own.family, packets[_i].hops);
	vrrp_socket_send_echo(fd, &own, VRRP_ECHO_REQUEST);
	ck_assert_int_eq(
	    poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, 5000), 1);
	ck_assert(vrrp_socket_receive(fd, &packet));
	ck_assert(address_equal(&packet.sender, &own));
	ck_assert_uint_eq(packet.interface, if_nametoindex("lo"));
	ck_assert(
	    vrrp_packet_is_echo(&packet, VRRP_ECHO_REQUEST) == packets[_i].is_accepted);
}
