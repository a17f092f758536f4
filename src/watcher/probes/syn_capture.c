#include "probes/syn_capture.h"

#include <linux/filter.h>
#include <linux/if_ether.h>
#include <net/if_arp.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <netpacket/packet.h>

#include "plan/default_ports.h"

#define PORTS_MAX     (FORWARDS_MAX + 3)
#define IP_HEADER_MAX 60

/* A rule has a jump for each port and address, and fewer than 32 other instructions. */
#define RULE_MAX (32 + PORTS_MAX + VIPS_MAX)
/* This stands for the distance to the next rule until that is known. */
#define NEXT_RULE UINT8_MAX
_Static_assert(RULE_MAX < NEXT_RULE, "a jump must reach the next rule");

#define ANCILLARY(name) ((uint32_t)(SKF_AD_OFF + (name)))

/* The program has one rule for each address family and direction. */
struct filter {
	struct sock_filter at[4 * RULE_MAX];
	unsigned short count;
};

static void
add(struct filter *filter, uint16_t code, uint32_t operand)
{
	filter->at[filter->count++] = (struct sock_filter)BPF_STMT(code, operand);
}

/* Goes on to the next rule unless the accumulator has one of the values. */
static void
require_any(struct filter *filter, const uint32_t *values, uint8_t count)
{
	while (count-- > 0)
		filter->at[filter->count++] = (struct sock_filter)BPF_JUMP(
		    BPF_JMP | BPF_JEQ, values[count], count, count ? 0 : NEXT_RULE);
}

static void
require(struct filter *filter, uint32_t value)
{
	require_any(filter, &value, 1);
}

/* Leaves the offset of the TCP header in the index register. */
static void
require_tcp(struct filter *filter, bool is_ipv6)
{
	add(filter, BPF_LD | BPF_ABS, ANCILLARY(SKF_AD_PROTOCOL));
	require(filter, is_ipv6 ? ETH_P_IPV6 : ETH_P_IP);
	if (is_ipv6) {
		add(filter, BPF_LDX | BPF_IMM, sizeof(struct ip6_hdr));
		add(filter, BPF_LD | BPF_B | BPF_ABS,
		    offsetof(struct ip6_hdr, ip6_nxt));
	} else {
		add(filter, BPF_LD | BPF_H | BPF_ABS, offsetof(struct ip, ip_off));
		add(filter, BPF_ALU | BPF_AND, IP_OFFMASK);
		require(filter, 0);
		add(filter, BPF_LDX | BPF_B | BPF_MSH, 0);
		add(filter, BPF_LD | BPF_B | BPF_ABS, offsetof(struct ip, ip_p));
	}
	require(filter, IPPROTO_TCP);
}

/* On the wire the ports are those that users type, and not those of address.nft. */
static void
require_users_port(struct filter *filter, const struct cluster *cluster)
{
	struct default_ports defaults = default_ports_find(cluster);
	uint32_t ports[PORTS_MAX];
	uint8_t count = 0;

	FOR_EACH_IN (forward, &cluster->forwards)
		ports[count++] = (uint32_t)forward->listen;
	if (defaults.tls)
		ports[count++] = UI_TLS_PORT;
	if (defaults.http)
		ports[count++] = 80;
	if (defaults.rpc)
		ports[count++] = (uint32_t)defaults.rpc;
	require_any(filter, ports, count);
}

static uint32_t
address_offset(bool is_ipv6, bool is_source)
{
	if (is_ipv6)
		return is_source ? offsetof(struct ip6_hdr, ip6_src)
				 : offsetof(struct ip6_hdr, ip6_dst);
	return is_source ? offsetof(struct ip, ip_src) : offsetof(struct ip, ip_dst);
}

static uint32_t
port_offset(bool is_source)
{
	return is_source ? offsetof(struct tcphdr, th_sport)
			 : offsetof(struct tcphdr, th_dport);
}

/* The last 32 bits are enough to tell a virtual IP from this host's other addresses. */
static void
add_rule(
    struct filter *filter, const struct cluster *cluster, bool is_ipv6, bool is_answer)
{
	uint32_t vips[VIPS_MAX];
	uint8_t count = 0;

	FOR_EACH_IN (vip, &cluster->vips)
		if ((vip->address.family == AF_INET6) == is_ipv6)
			vips[count++] = ntohl(is_ipv6 ? vip->address.v6.s6_addr32[3]
						      : vip->address.v4.s_addr);
	if (!count)
		return;
	add(filter, BPF_LD | BPF_ABS, ANCILLARY(SKF_AD_PKTTYPE));
	require(filter, is_answer ? PACKET_OUTGOING : PACKET_HOST);
	require_tcp(filter, is_ipv6);
	add(filter, BPF_LD | BPF_B | BPF_IND, offsetof(struct tcphdr, th_flags));
	add(filter, BPF_ALU | BPF_AND, TH_SYN | TH_ACK | TH_RST | TH_FIN);
	require(filter, is_answer ? TH_SYN | TH_ACK : TH_SYN);
	add(filter, BPF_LD | BPF_H | BPF_IND, port_offset(is_answer));
	require_users_port(filter, cluster);
	add(filter, BPF_LD | BPF_ABS,
	    address_offset(is_ipv6, is_answer) + (is_ipv6 ? 12 : 0));
	require_any(filter, vips, count);
	/* The result is the number of bytes to pass. */
	add(filter, BPF_MISC | BPF_TXA, 0);
	add(filter, BPF_ALU | BPF_ADD | BPF_K, sizeof(struct tcphdr));
	add(filter, BPF_RET | BPF_A, 0);
	for (int i = 0; i < filter->count; i++)
		if (filter->at[i].jf == NEXT_RULE)
			filter->at[i].jf = (uint8_t)(filter->count - i - 1);
}

/* The socket gets no packet before bind(), and so none that was not filtered. */
int
syn_capture_open(const struct cluster *cluster)
{
	struct filter filter = {.count = 3,
	    .at = {BPF_STMT(BPF_LD | BPF_ABS, ANCILLARY(SKF_AD_HATYPE)),
		BPF_JUMP(BPF_JMP | BPF_JEQ, ARPHRD_LOOPBACK, 0, 1),
		BPF_STMT(BPF_RET, 0)}};
	struct sock_fprog program = {.filter = filter.at};
	struct sockaddr_ll all = {
	    .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
	int fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd < 0)
		return -1;
	for (int is_ipv6 = 0; is_ipv6 <= 1; is_ipv6++) {
		add_rule(&filter, cluster, is_ipv6, false);
		add_rule(&filter, cluster, is_ipv6, true);
	}
	add(&filter, BPF_RET, 0);
	program.len = filter.count;
	if (setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)) <
		0 ||
	    bind(fd, (struct sockaddr *)&all, sizeof(all)) < 0)
		close_descriptor(&fd);
	return fd;
}

bool
syn_capture_read(int fd, struct syn *syn)
{
	unsigned char packet[IP_HEADER_MAX + sizeof(struct tcphdr)] = {0};
	struct sockaddr_ll link = {0};
	const unsigned char *port;
	bool is_ipv6;

	if (recvfrom(fd, packet, sizeof(packet), 0, (struct sockaddr *)&link,
		&(socklen_t){sizeof(link)}) < 0)
		return false;
	is_ipv6 = link.sll_protocol == htons(ETH_P_IPV6);
	*syn = (struct syn){.client.family = is_ipv6 ? AF_INET6 : AF_INET,
	    .is_answer = link.sll_pkttype == PACKET_OUTGOING};
	memcpy(&syn->client.v6, packet + address_offset(is_ipv6, !syn->is_answer),
	    is_ipv6 ? sizeof(syn->client.v6) : sizeof(syn->client.v4));
	port =
	    packet + port_offset(syn->is_answer) +
	    (is_ipv6 ? sizeof(struct ip6_hdr) : (packet[0] & 0x0fU) * sizeof(uint32_t));
	syn->port = port[0] << 8 | port[1];
	return true;
}
