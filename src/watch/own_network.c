#include "watch/own_network.h"

#include <errno.h>
#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <stdio.h>

#include "base/file.h"
#include "base/log.h"

/* In one turn; the rest wakes the watcher again. */
#define MESSAGES_MAX 256

static int
subscribe(void)
{
	struct sockaddr_nl name = {.nl_family = AF_NETLINK,
	    .nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};
	int fd =
	    socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);

	if (fd >= 0 && bind(fd, (struct sockaddr *)&name, sizeof(name)) < 0)
		close_descriptor(&fd);
	return fd;
}

void
own_network_open(struct own_network *network)
{
	*network = (struct own_network){.fd = subscribe()};
	if (network->fd < 0)
		log_warn("the kernel does not report changes of addresses");
}

static void
note_loss_of_carrier(
    struct own_network *network, const struct nlmsghdr *message, ssize_t length)
{
	for (; NLMSG_OK(message, length); message = NLMSG_NEXT(message, length)) {
		const struct ifinfomsg *link = NLMSG_DATA(message);

		if (message->nlmsg_type == RTM_NEWLINK &&
		    (unsigned)link->ifi_index == network->number &&
		    !(link->ifi_flags & IFF_RUNNING))
			network->was_down = true;
	}
}

/* The other messages do not matter; nor that some were lost (ENOBUFS). */
bool
own_network_changed(struct own_network *network)
{
	union {
		struct nlmsghdr first;
		char bytes[8192];
	} messages;
	bool changed = false;

	for (int i = 0; i < MESSAGES_MAX; i++) {
		ssize_t got =
		    recv(network->fd, &messages, sizeof(messages), MSG_DONTWAIT);

		if (got < 0 && errno != ENOBUFS)
			break;
		note_loss_of_carrier(network, &messages.first, got);
		changed = true;
	}
	return changed;
}

void
own_network_look(struct own_network *network, const struct settings *settings,
    const struct vrrp_addresses *vips)
{
	struct address address;
	struct ifaddrs *all;

	if (getifaddrs(&all) < 0) {
		log_warn("cannot list the addresses of this host");
		return;
	}
	network->has_address = network->has_vip = network->is_running = false;
	for (const struct ifaddrs *one = all; one; one = one->ifa_next) {
		if (streq(one->ifa_name, settings->interface) &&
		    (one->ifa_flags & IFF_UP) && (one->ifa_flags & IFF_RUNNING))
			network->is_running = true;
		if (!one->ifa_addr || !address_from_socket(one->ifa_addr, &address))
			continue;
		if (address_equal(&address, &settings->address))
			network->has_address = true;
		if (vrrp_addresses_find(vips, &address) >= 0 &&
		    !network_lingers(one->ifa_name, &address))
			network->has_vip = true;
	}
	freeifaddrs(all);
	network->number = if_nametoindex(settings->interface);
}

/* Routes that reject or discard have the interface "*" in IPv4, and lo in IPv6. */
static bool
is_default_route(const char *row, bool is_ipv6)
{
	char interface[IF_NAMESIZE], mask[9];
	int fields =
	    is_ipv6 ? sscanf(row, "%*s %8s %*s %*s %*s %*s %*s %*s %*s %15s", mask,
			  interface)
		    : sscanf(row, "%15s %*s %*s %*s %*s %*s %*s %8s", interface, mask);

	return fields == 2 && !mask[strspn(mask, "0")] && !streq(interface, "*") &&
	       !streq(interface, "lo");
}

void
own_network_look_at_routes(
    struct own_network *network, const struct vrrp_addresses *vips)
{
	static const char *const tables[] = {"/proc/net/route", "/proc/net/ipv6_route"};

	network->has_lost_route = false;
	for (size_t is_ipv6 = 0; is_ipv6 < COUNT_OF(tables); is_ipv6++) {
		bool is_used = false, has_route = false;
		AUTO(text) table = {0};

		FOR_EACH_IN (vip, vips)
			is_used |= (vip->family == AF_INET6) == is_ipv6;
		if (!is_used || file_read(tables[is_ipv6], FILE_LIMIT, &table) < 0)
			continue;
		FOR_EACH_LINE (row, text_string(&table))
			has_route = has_route || is_default_route(row, is_ipv6);
		network->had_route[is_ipv6] |= has_route;
		network->has_lost_route |= network->had_route[is_ipv6] && !has_route;
	}
}

bool
own_network_has_moved(const struct local_addresses *addresses,
    const struct settings *settings, const struct prefix *vip)
{
	const struct local_address *own = network_find(addresses, &settings->address);
	int whole = address_bits(&vip->address);

	if (own && streq(own->interface, settings->interface))
		return prefix_contains(&own->prefix, &vip->address) &&
		       vip->length != own->prefix.length && vip->length != whole;
	FOR_EACH_IN (local, addresses) {
		const struct address *address = &local->prefix.address;

		if (streq(local->interface, settings->interface) &&
		    !address_unusable(address) &&
		    !address_equal(address, &vip->address))
			return false;
	}
	return own != NULL;
}
