#include "base/neighbour.h"

#include <errno.h>
#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <string.h>
#include <sys/ioctl.h>

#include "base/macros.h"
#include "base/network.h"

#define REPEAT_MS 200

/* And an advertisement, which has the same form. */
struct solicitation {
	struct nd_neighbor_solicit body;
	struct nd_opt_hdr option;
	unsigned char mac[MAC_LENGTH];
};

bool
neighbour_find_own_mac(
    const struct neighbour_link *link, unsigned char mac[static MAC_LENGTH])
{
	struct sockaddr_ll name = {0};
	socklen_t size = sizeof(name);

	if (getsockname(link->fds[0], (struct sockaddr *)&name, &size) < 0 ||
	    name.sll_halen != MAC_LENGTH)
		return false;
	memcpy(mac, name.sll_addr, MAC_LENGTH);
	return true;
}

static void
send_arp(const struct neighbour_link *link, const struct address *target,
    const struct address *sender)
{
	struct sockaddr_ll to = {.sll_family = AF_PACKET,
	    .sll_protocol = htons(ETHERTYPE_ARP),
	    .sll_ifindex = link->index,
	    .sll_halen = MAC_LENGTH};
	struct ether_arp query = {.ea_hdr = {.ar_hrd = htons(ARPHRD_ETHER),
				      .ar_pro = htons(ETHERTYPE_IP),
				      .ar_hln = MAC_LENGTH,
				      .ar_pln = 4,
				      .ar_op = htons(ARPOP_REQUEST)}};

	memset(to.sll_addr, 0xff, MAC_LENGTH);
	if (!neighbour_find_own_mac(link, query.arp_sha))
		return;
	if (sender && sender->family == AF_INET)
		memcpy(query.arp_spa, &sender->v4, 4);
	memcpy(query.arp_tpa, &target->v4, 4);
	sendto(
	    link->fds[0], &query, sizeof(query), 0, (struct sockaddr *)&to, sizeof(to));
}

/* To all hosts, as ARP is, so that those without the address see who asks for it. */
static void
send_solicitation(const struct neighbour_link *link, const struct address *target)
{
	struct sockaddr_in6 to = {.sin6_family = AF_INET6,
	    .sin6_scope_id = (uint32_t)link->index,
	    .sin6_addr.s6_addr = {0xff, 2, [15] = 1}};
	struct solicitation query = {.body.nd_ns_type = ND_NEIGHBOR_SOLICIT,
	    .body.nd_ns_target = target->v6,
	    .option = {.nd_opt_type = ND_OPT_SOURCE_LINKADDR, .nd_opt_len = 1}};

	if (!neighbour_find_own_mac(link, query.mac))
		return;
	sendto(
	    link->fds[1], &query, sizeof(query), 0, (struct sockaddr *)&to, sizeof(to));
}

void
neighbour_ask(const struct neighbour_link *link, const struct address *target,
    const struct address *sender)
{
	/* Whoever gets a request sends the packets for its sender to this host. */
	if (target->family == AF_INET)
		send_arp(link, target, sender && network_has(sender) ? sender : NULL);
	else
		send_solicitation(link, target);
}

static bool
receive_arp(int fd, struct neighbour_message *message)
{
	struct ether_arp arp;
	ssize_t got = recv(fd, &arp, sizeof(arp), 0);

	if (got != sizeof(arp) || arp.arp_hln != MAC_LENGTH || arp.arp_pln != 4)
		return got >= 0;
	if (memcmp(arp.arp_spa, arp.arp_tpa, 4) == 0)
		message->kind = NEIGHBOUR_ANNOUNCES;
	else if (arp.arp_op == htons(ARPOP_REPLY))
		message->kind = NEIGHBOUR_ANSWERS;
	message->address.family = AF_INET;
	memcpy(&message->address.v4,
	    message->kind == NEIGHBOUR_ASKS ? arp.arp_tpa : arp.arp_spa, 4);
	memcpy(message->mac, arp.arp_sha, MAC_LENGTH);
	return true;
}

static bool
receive_icmp(int fd, struct neighbour_message *message)
{
	struct solicitation icmp;
	ssize_t got = recv(fd, &icmp, sizeof(icmp), 0);

	if (got != sizeof(icmp) || icmp.option.nd_opt_type > ND_OPT_TARGET_LINKADDR)
		return got >= 0;
	if (icmp.body.nd_ns_type == ND_NEIGHBOR_ADVERT)
		message->kind = icmp.body.nd_ns_reserved & ND_NA_FLAG_SOLICITED
				    ? NEIGHBOUR_ANSWERS
				    : NEIGHBOUR_ANNOUNCES;
	message->address.family = AF_INET6;
	message->address.v6 = icmp.body.nd_ns_target;
	memcpy(message->mac, icmp.mac, MAC_LENGTH);
	return true;
}

bool
neighbour_receive(const struct neighbour_link *link, struct neighbour_message *message)
{
	unsigned char own[MAC_LENGTH];

	*message = (struct neighbour_message){.kind = NEIGHBOUR_ASKS};
	if (!receive_arp(link->fds[0], message) && !receive_icmp(link->fds[1], message))
		return false;
	if (neighbour_find_own_mac(link, own) &&
	    memcmp(message->mac, own, MAC_LENGTH) == 0)
		message->address.family = AF_UNSPEC;
	return true;
}

static int
open_link(const char *interface, struct neighbour_link *link)
{
	struct sockaddr_ll name = {
	    .sll_family = AF_PACKET, .sll_protocol = htons(ETHERTYPE_ARP)};
	struct ifreq request = {.ifr_name = ""};
	struct icmp6_filter filter;
	const int hops = 255; /* which shows that no router was between */

	strncpy(request.ifr_name, interface, sizeof(request.ifr_name) - 1);
	*link = (struct neighbour_link){.fds = {-1, -1}};
	/* Without a protocol it receives nothing before it is bound. */
	link->fds[0] = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (link->fds[0] < 0 || ioctl(link->fds[0], SIOCGIFINDEX, &request) < 0)
		return -1;
	name.sll_ifindex = link->index = request.ifr_ifindex;
	if (bind(link->fds[0], (struct sockaddr *)&name, sizeof(name)) < 0 ||
	    ioctl(link->fds[0], SIOCGIFHWADDR, &request) < 0)
		return -1;
	if (request.ifr_hwaddr.sa_family != ARPHRD_ETHER) {
		errno = ENOTSUP;
		return -1;
	}
	/* This host may have no IPv6. */
	link->fds[1] =
	    socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMPV6);
	ICMP6_FILTER_SETBLOCKALL(&filter);
	ICMP6_FILTER_SETPASS(ND_NEIGHBOR_SOLICIT, &filter);
	ICMP6_FILTER_SETPASS(ND_NEIGHBOR_ADVERT, &filter);
	setsockopt(link->fds[1], IPPROTO_ICMPV6, ICMP6_FILTER, &filter, sizeof(filter));
	setsockopt(
	    link->fds[1], IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof(hops));
	setsockopt(link->fds[1], SOL_SOCKET, SO_BINDTODEVICE, request.ifr_name,
	    sizeof(request.ifr_name));
	return 0;
}

int
neighbour_open(struct neighbour_link *link, const char *interface)
{
	if (open_link(interface, link) == 0)
		return 0;
	neighbour_close(link);
	return -1;
}

bool
neighbour_wait(const struct neighbour_link *link, int milliseconds)
{
	struct pollfd wait[] = {{link->fds[0], POLLIN, 0}, {link->fds[1], POLLIN, 0}};

	return poll(wait, 2, milliseconds) > 0;
}

void
neighbour_close(struct neighbour_link *link)
{
	FOR_EACH_OF (fd, link->fds)
		close_descriptor(fd);
}

/* Reads one message; how many of the list have answered by it. */
static size_t
read_answer(const struct neighbour_link *link, struct neighbour *list, size_t count)
{
	struct neighbour_message message;
	size_t found = 0;

	if (!neighbour_receive(link, &message) || message.kind == NEIGHBOUR_ASKS)
		return 0;
	for (size_t i = 0; i < count; i++)
		if (!list[i].answered &&
		    address_equal(&list[i].address, &message.address)) {
			list[i].answered = true;
			memcpy(list[i].mac, message.mac, MAC_LENGTH);
			found++;
		}
	return found;
}

int
neighbour_query(const char *interface, const struct address *sender,
    struct neighbour *list, size_t count, size_t probes, int milliseconds)
{
	clock_ms_t deadline = clock_now() + milliseconds;
	struct neighbour_link link;
	size_t left = count;

	if (neighbour_open(&link, interface) < 0)
		return -1;
	while (left && clock_left(deadline) > 0) {
		clock_ms_t next = clock_now() + REPEAT_MS;

		for (size_t i = 0; i < count; i++)
			if (!list[i].answered)
				neighbour_ask(&link, &list[i].address,
				    i < probes ? NULL : sender);
		if (next > deadline)
			next = deadline;
		while (left && clock_left(next) > 0 &&
		       neighbour_wait(&link, clock_left(next)))
			left -= read_answer(&link, list, count);
	}
	neighbour_close(&link);
	return 0;
}
