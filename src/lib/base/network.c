#include "base/network.h"

#include <errno.h>
#include <ifaddrs.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/log.h"
#include "base/process.h"
#include "base/stream.h"

#define ROUTES_MS 1000

static int
count_ones(const struct address *mask)
{
	int ones = 0;

	FOR_EACH (byte, address_bytes(mask), address_bits(mask) / 8)
		ones += __builtin_popcount(*byte);
	return ones;
}

int
network_local_addresses(struct local_addresses *addresses)
{
	struct ifaddrs *list;
	struct address mask;

	addresses->count = 0;
	if (getifaddrs(&list) < 0)
		return log_warn("cannot list the addresses of this host");
	for (struct ifaddrs *entry = list; entry; entry = entry->ifa_next) {
		struct local_address *local = &addresses->at[addresses->count];

		if (addresses->count == LOCAL_ADDRESSES_MAX) {
			log_warnx("this host has more than %d addresses; the others "
				  "are ignored",
			    LOCAL_ADDRESSES_MAX);
			break;
		}
		if (!entry->ifa_addr || !entry->ifa_netmask ||
		    !address_from_socket(entry->ifa_addr, &local->prefix.address))
			continue;
		/* The family field of the mask is not always set. */
		entry->ifa_netmask->sa_family = entry->ifa_addr->sa_family;
		if (!address_from_socket(entry->ifa_netmask, &mask))
			continue;
		local->prefix.length = count_ones(&mask);
		local->has_link = entry->ifa_flags & IFF_RUNNING;
		/* An IPv4 address with a label has it here ("eth0:0"). */
		snprintf(local->interface, sizeof(local->interface), "%.*s",
		    (int)strcspn(entry->ifa_name, ":"), entry->ifa_name);
		addresses->count++;
	}
	freeifaddrs(list);
	return 0;
}

const struct local_address *
network_find(const struct local_addresses *addresses, const struct address *address)
{
	FOR_EACH_IN (local, addresses)
		if (address_equal(&local->prefix.address, address))
			return local;
	return NULL;
}

bool
network_lingers(const char *interface, const struct address *vip)
{
	return streq(interface, "lo") && !address_is_loopback(vip);
}

const struct local_address *
network_find_held(const struct local_addresses *addresses, const struct address *vip)
{
	FOR_EACH_IN (local, addresses)
		if (address_equal(&local->prefix.address, vip) &&
		    !network_lingers(local->interface, vip))
			return local;
	return NULL;
}

bool
network_has(const struct address *address)
{
	AUTO_FREE struct local_addresses *all = allocate(sizeof(*all));

	return network_local_addresses(all) == 0 && network_find(all, address);
}

bool
network_can_use(const struct address *address)
{
	AUTO_FREE struct local_addresses *all = allocate(sizeof(*all));
	const struct local_address *own =
	    network_local_addresses(all) == 0 ? network_find(all, address) : NULL;
	AUTO_CLOSE int fd = socket(address->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct sockaddr_storage name;
	socklen_t length = address_to_socket(address, 0, &name);

	return own && own->has_link && bind(fd, (struct sockaddr *)&name, length) == 0;
}

bool
network_is_elsewhere(const struct address *address, const char *interface)
{
	AUTO_FREE struct local_addresses *all = allocate(sizeof(*all));
	const struct local_address *own =
	    network_local_addresses(all) == 0 ? network_find(all, address) : NULL;

	return own && !streq(own->interface, interface);
}

bool
network_holds(const struct address *vip)
{
	AUTO_FREE struct local_addresses *all = allocate(sizeof(*all));

	return network_local_addresses(all) == 0 && network_find_held(all, vip);
}

bool
network_is_in_subnet(const struct local_addresses *addresses, const struct address *vip,
    const struct address *other)
{
	FOR_EACH_IN (local, addresses)
		if (prefix_contains(&local->prefix, vip) &&
		    prefix_contains(&local->prefix, other))
			return true;
	return false;
}

#define IP_ROUTES(address)                                                             \
	"ip", "-o", (address)->family == AF_INET6 ? "-6" : "-4", "route", "show",      \
	    "table", "all"

bool
network_is_on_link(const char *interface, const struct address *address)
{
	AUTO_FREE char *routes =
	    process_read_whole(ARGV(IP_ROUTES(address), "type", "unicast", "match",
				   ADDRESS_TEXT(address), "dev", interface),
		ROUTES_MS);

	if (!routes)
		return true;
	FOR_EACH_WORD (route, routes, "\n")
		if (!strstr(route, " via "))
			return true;
	return false;
}

/* The selector "via" of ip-route(8) misses a route with several gateways. */
int
network_find_gateway(const char *interface, const struct address *address)
{
	AUTO(process_result) routes =
	    process_capture(ARGV(IP_ROUTES(address)), ROUTES_MS);
	AUTO_FREE char *hop =
	    format_string(" via %s dev %s ", ADDRESS_TEXT(address), interface);

	if (strstr(text_string(&routes.output), hop))
		return 1;
	return process_is_cut_short(&routes) ? -1 : 0;
}

/* A non-blocking socket. `from` has the same length as `to`, or is NULL. */
static int
begin_connection(
    const struct sockaddr *from, const struct sockaddr *to, socklen_t length)
{
	int fd = socket(to->sa_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	if (fd >= 0 && ((from && bind(fd, from, length) < 0) ||
			   (connect(fd, to, length) < 0 && errno != EINPROGRESS)))
		close_descriptor(&fd);
	return fd;
}

int
network_finish_connect(int fd)
{
	int error = 0;
	socklen_t size = sizeof(error);

	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0)
		return -1;
	errno = error;
	return error ? -1 : 0;
}

int
network_begin_connect(
    const struct address *source, const struct address *address, int port)
{
	struct sockaddr_storage from, to;
	socklen_t length = address_to_socket(address, port, &to);

	if (source)
		address_to_socket(source, 0, &from);
	return begin_connection(
	    source ? (struct sockaddr *)&from : NULL, (struct sockaddr *)&to, length);
}

static int
await_connection(int fd, clock_ms_t deadline)
{
	if (fd >= 0 &&
	    (stream_wait(fd, POLLOUT, deadline) < 0 || network_finish_connect(fd) < 0))
		close_descriptor(&fd);
	return fd;
}

int
network_connect(const struct address *address, int port, clock_ms_t deadline)
{
	return await_connection(network_begin_connect(NULL, address, port), deadline);
}

bool
network_accepts(const struct address *address, int port, int milliseconds)
{
	return network_accepts_from(NULL, address, port, milliseconds);
}

bool
network_accepts_from(const struct address *source, const struct address *address,
    int port, int milliseconds)
{
	AUTO_CLOSE int fd = await_connection(
	    network_begin_connect(source, address, port), clock_now() + milliseconds);

	return fd >= 0;
}

int
network_connect_path(const char *path, clock_ms_t deadline)
{
	struct sockaddr_un to = {.sun_family = AF_UNIX};

	if ((size_t)snprintf(to.sun_path, sizeof(to.sun_path), "%s", path) >=
	    sizeof(to.sun_path)) {
		errno = ENAMETOOLONG;
		return -1;
	}
	return await_connection(
	    begin_connection(NULL, (struct sockaddr *)&to, sizeof(to)), deadline);
}

bool
network_reaches_any(
    const struct address *own, const struct address *hosts, size_t count, int port)
{
	AUTO_FREE struct pollfd *attempts = allocate(count * sizeof(*attempts));
	bool reached = false;

	for (size_t i = 0; i < count; i++) {
		attempts[i].events = POLLOUT;
		attempts[i].fd = network_begin_connect(
		    address_source(own, &hosts[i]), &hosts[i], port);
		if (attempts[i].fd < 0 && errno == ECONNREFUSED)
			reached = true;
	}
	poll(attempts, count, reached ? 0 : NETWORK_REACH_MS);
	for (size_t i = 0; i < count; i++) {
		if (attempts[i].fd < 0)
			continue;
		if (attempts[i].revents &&
		    (network_finish_connect(attempts[i].fd) == 0 ||
			errno == ECONNREFUSED))
			reached = true;
		close(attempts[i].fd);
	}
	return reached;
}
