#include "failover/own_network.h"

#include <errno.h>
#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <netinet/tcp.h>
#include <stdio.h>

#include "base/log.h"
#include "plan/vip.h"

/* In one turn; the rest wakes the watcher again. */
#define MESSAGES_MAX 256

#define CONNECTIONS_MAX 20000
/* These take at least 1.4 s, and ordinary packet loss hardly ever needs as many. */
#define RETRANSMISSIONS 3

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

/*
 * Routing rules may depend on the source, and IP_TRANSPARENT lets a standby use the
 * virtual IP as that.
 */
enum route
own_network_find_route(const struct cluster *cluster, const struct address *client)
{
	AUTO_CLOSE int fd = socket(client->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct sockaddr_storage from, to;
	socklen_t length = address_to_socket(client, UI_TLS_PORT, &to);

	if (fd < 0)
		return ROUTE_EXISTS;
	setsockopt(fd, IPPROTO_IP, IP_TRANSPARENT, &(int){1}, sizeof(int));
	FOR_EACH_IN (vip, &cluster->vips)
		if (address_to_socket(&vip->address, 0, &from) == length &&
		    bind(fd, (struct sockaddr *)&from, length) == 0)
			break;
	if (connect(fd, (struct sockaddr *)&to, length) == 0)
		return ROUTE_EXISTS;
	if (errno == EHOSTUNREACH || errno == EACCES || errno == EINVAL)
		return ROUTE_BARS;
	return errno == ENETUNREACH ? ROUTE_MISSING : ROUTE_EXISTS;
}

/*
 * The fields are the state, the queues, a timer, the retransmissions, the owner and the
 * unanswered probes.
 */
static unsigned
classify_row(const char *fields)
{
	char state[3], timer[3], repeats[9], owner[11], probes[11];

	if (sscanf(fields, "%2s %*s %2s%*s %8s %10s %10s", state, timer, repeats, owner,
		probes) != 5)
		return 0;
	if (strtol(state, NULL, 16) == TCP_SYN_SENT)
		return strtoul(owner, NULL, 10) != geteuid() ? CONNECTION_PENDING : 0;
	if (strtol(state, NULL, 16) != TCP_ESTABLISHED)
		return 0;
	if (strtol(repeats, NULL, 16) + strtol(probes, NULL, 10) >= RETRANSMISSIONS)
		return CONNECTION_STUCK;
	return strtol(timer, NULL, 16) ? CONNECTION_ALIVE : 0;
}

unsigned
own_network_find_connections(const struct address *server, int port)
{
	FILE *table = fopen(
	    server->family == AF_INET6 ? "/proc/net/tcp6" : "/proc/net/tcp", "re");
	AUTO(text) wanted = {0};
	char row[256];
	unsigned states = 0;

	if (!table)
		return 0;
	for (int i = 0; i < address_bits(server) / 32; i++)
		text_addf(&wanted, "%08X", server->v6.s6_addr32[i]);
	text_addf(&wanted, ":%04X ", (unsigned)port);
	for (int i = 0; i < CONNECTIONS_MAX && fgets(row, sizeof(row), table); i++) {
		const char *found = strstr(row, text_string(&wanted));

		/* The state follows the remote address, and not the local one. */
		if (found && strcspn(found + wanted.length, " ") == 2)
			states |= classify_row(found + wanted.length);
	}
	fclose(table);
	return states;
}

/* An administrator's template may name other addresses than the cluster file. */
static bool
has_other_lengths(const struct local_addresses *addresses,
    const struct settings *settings, const struct cluster *cluster,
    const struct vrrp_addresses *loaded)
{
	const struct node self = {.address = settings->address};
	struct host_facts facts = {.self = &self, .addresses = addresses};

	snprintf(facts.interface, sizeof(facts.interface), "%s", settings->interface);
	FOR_EACH_IN (vip, &cluster->vips) {
		int at = vrrp_addresses_find(loaded, &vip->address);

		if (at >= 0 && loaded->lengths[at] !=
				   vip_on_interface(vip, cluster, &facts).length)
			return true;
	}
	return false;
}

bool
own_network_has_moved(const struct local_addresses *addresses,
    const struct settings *settings, const struct cluster *cluster,
    const struct vrrp_addresses *loaded)
{
	if (!network_find(addresses, &settings->address))
		return false;
	FOR_EACH_IN (local, addresses) {
		const struct address *address = &local->prefix.address;

		if (streq(local->interface, settings->interface) &&
		    !address_unusable(address) &&
		    vrrp_addresses_find(loaded, address) < 0)
			return has_other_lengths(addresses, settings, cluster, loaded);
	}
	return true;
}
