#include "handshakes.h"

#include <linux/if_ether.h>
#include <net/if.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <netpacket/packet.h>
#include <string.h>

#include "own_network.h"
#include "unit.h"

static int sender;

bool
handshakes_enter(void)
{
	if (!own_network_enter())
		return false;
	own_network_ip("link add t0 address 02:00:00:00:00:00 type veth peer name t1");
	own_network_ip("link set t1 up");
	own_network_ip("link set t0 up");
	own_network_ip("address add 10.0.0.101/24 dev t0");
	own_network_ip("address add fd00::101/64 dev t0 nodad");
	own_network_ip("route add 10.9.0.0/24 dev t0");
	sender = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	ck_assert_int_ge(sender, 0);
	return true;
}

/* Options make the IPv4 header as long as that of IPv6. */
void
handshakes_send(const char *client, const char *server, int port, uint8_t flags)
{
	bool is_answer = flags == (TH_SYN | TH_ACK), is_ipv6 = strchr(client, ':');
	struct sockaddr_ll link = {.sll_family = AF_PACKET,
	    .sll_protocol = htons(is_ipv6 ? ETH_P_IPV6 : ETH_P_IP),
	    .sll_ifindex = (int)if_nametoindex(is_answer ? "t0" : "t1"),
	    .sll_halen = ETH_ALEN,
	    .sll_addr = {2}};
	struct {
		union {
			struct ip6_hdr v6;
			struct ip v4;
		};
		struct tcphdr tcp;
		char payload[100];
	} packet = {.tcp.th_flags = flags};
	struct address from, to;

	ck_assert_ptr_null(address_parse(client, is_answer ? &to : &from));
	ck_assert_ptr_null(address_parse(server, is_answer ? &from : &to));
	*(is_answer ? &packet.tcp.th_sport : &packet.tcp.th_dport) =
	    htons((uint16_t)port);
	if (is_ipv6)
		packet.v6 = (struct ip6_hdr){
		    .ip6_nxt = IPPROTO_TCP, .ip6_src = from.v6, .ip6_dst = to.v6};
	else
		packet.v4 = (struct ip){.ip_v = 4,
		    .ip_hl = 10,
		    .ip_p = IPPROTO_TCP,
		    .ip_src = from.v4,
		    .ip_dst = to.v4};
	ck_assert_int_gt(sendto(sender, &packet, sizeof(packet), 0,
			     (struct sockaddr *)&link, sizeof(link)),
	    0);
}

static const char *
vip_for(const char *client)
{
	return strchr(client, ':') ? "fd00::200" : "10.0.0.200";
}

void
handshakes_bar(const char *client, int port)
{
	handshakes_send(client, vip_for(client), port, TH_SYN);
}

void
handshakes_admit(const char *client, int port)
{
	handshakes_bar(client, port);
	handshakes_send(client, vip_for(client), port, TH_SYN | TH_ACK);
}
