/*
 * Changes of an interface of the test's own, as the kernel reports them.
 */
#include "failover/own_network.h"

#include <poll.h>
#include <unistd.h>

#include "base/network.h"
#include "listening.h"
#include "own_network.h"
#include "unit.h"

static struct own_network network;
static struct settings settings = {.interface = "t0"};

static void
look(void)
{
	own_network_changed(&network);
	own_network_look(&network, &settings, &(struct vrrp_addresses){.count = 0});
}

/* The kernel reports the carrier a moment after the interface is up. */
static void
wait_for_carrier(void)
{
	clock_ms_t deadline = clock_now() + PATIENCE;

	do {
		poll(NULL, 0, 10);
		look();
	} while (!network.is_running && clock_left(deadline) > 0);
	ck_assert(network.is_running);
}

static void
end(void)
{
	close(network.fd);
}

/* By the time of the look the carrier may be back: it was lost all the same. */
TEST(short_loss_of_carrier)
{
	if (!own_network_enter_with_peer())
		return;
	ck_assert_ptr_null(address_parse("10.9.0.1", &settings.address));
	own_network_open(&network);
	wait_for_carrier();
	ck_assert(network.has_address);
	network.was_down = false;
	/* The kernel would report a new link-local address whenever it has tested it.
	 */
	own_network_ip("link set t0 addrgenmode none");
	own_network_ip("link set t0 down");
	own_network_ip("link set t0 up");
	ck_assert(own_network_changed(&network));
	ck_assert(network.was_down);
	wait_for_carrier();
	network.was_down = false;
	/* Of another interface, and a change that is none of the carrier. */
	own_network_ip("link set lo down");
	own_network_ip("link set t0 mtu 1400");
	ck_assert(own_network_changed(&network));
	ck_assert(!network.was_down);
	ck_assert(!own_network_changed(&network));
	end();
}

TEST(address_and_interface_go)
{
	if (!own_network_enter_with_peer())
		return;
	ck_assert_ptr_null(address_parse("10.9.0.1", &settings.address));
	own_network_open(&network);
	wait_for_carrier();
	own_network_ip("address del 10.9.0.1/24 dev t0");
	look();
	ck_assert(network.is_running && !network.has_address);
	own_network_ip("link del t0");
	look();
	ck_assert(!network.is_running && network.number == 0);
	end();
}

static bool
reaches_peer(void)
{
	return network_reaches_any(&settings.address, settings.peers.at,
	    settings.peers.count, settings.check_port);
}

static void
set_peer(const char *address, int port)
{
	settings.check_port = port;
	settings.peers.count = 1;
	ck_assert_ptr_null(address_parse(address, &settings.peers.at[0]));
}

TEST(peer_accepts)
{
	struct address loopback;
	int port, fd;

	ck_assert(!reaches_peer());
	ck_assert_ptr_null(address_parse("127.0.0.1", &loopback));
	fd = listening_socket(&loopback, &port);
	set_peer("127.0.0.1", port);
	ck_assert(reaches_peer());
	close(fd);
	/* Its refusal comes from the same host. */
	ck_assert(reaches_peer());
}

/* Frames that are lost, and a network that is not there. */
TEST(peer_is_silent)
{
	if (!own_network_enter_with_peer())
		return;
	/* The kernel reports an unreachable host after a while. */
	own_network_ip("ntable change name arp_cache dev t0 retrans 20 mcast_probes 1");
	set_peer("10.9.0.77", 9201);
	ck_assert(!reaches_peer());
	set_peer("192.0.2.1", 9201);
	ck_assert(!reaches_peer());
	/* One of several is enough. */
	settings.peers.count = 2;
	ck_assert_ptr_null(address_parse("127.0.0.1", &settings.peers.at[1]));
	ck_assert(reaches_peer());
}

/* The other node's firewall may let in its nodes alone. */
TEST(comes_from_the_node)
{
	char text[ADDRESS_TEXT_MAX];
	int listener;

	if (!own_network_enter_with_two_addresses(9201, &listener))
		return;
	set_peer("10.9.0.1", 9201);
	ck_assert_ptr_null(address_parse("10.9.0.101", &settings.address));
	ck_assert(reaches_peer());
	ck_assert_str_eq(own_network_client(listener, text), "10.9.0.101");
	close(listener);
}

TEST_EACH(route_to_a_client, 2)
{
	static struct cluster cluster = {.vips.count = 2};
	const char *const refusals[] = {"unreachable", "prohibit", "blackhole"};
	const char *const vips[] = {"10.9.0.200", "fd00:9::200"};
	int family = _i ? 6 : 4;
	struct address client;

	if (!own_network_enter_with_peer())
		return;
	for (size_t i = 0; i < COUNT_OF(vips); i++)
		address_parse(vips[i], &cluster.vips.at[i].address);
	address_parse(_i ? "fd07::1" : "10.7.0.1", &client);
	ck_assert_int_eq(own_network_find_route(&cluster, &client), ROUTE_MISSING);
	own_network_ip("-%d route add default dev t0", family);
	ck_assert_int_eq(own_network_find_route(&cluster, &client), ROUTE_EXISTS);
	FOR_EACH_OF (refusal, refusals) {
		own_network_ip(
		    "-%d route replace %s %s", family, *refusal, ADDRESS_TEXT(&client));
		ck_assert_int_eq(own_network_find_route(&cluster, &client), ROUTE_BARS);
	}
}

static const struct {
	const char *own, *in_file, *loaded;
	bool has_moved;
} networks[] = {
    {"10.0.0.101/24", "10.0.0.200/24", "10.0.0.200/24", true},
    {"10.0.0.101/24", "10.0.0.200/24", "10.0.0.200/32", false},
    {"10.0.0.101/24", "10.0.1.200/24", "10.0.1.200/32", true},
    {"10.0.0.101/16", "10.0.0.200/24", "10.0.0.200/24", true},
    {"10.0.0.101/16", "10.0.0.200/24", "10.0.0.200/32", false},
    {"10.0.0.101/25", "10.0.0.200/24", "10.0.0.200/24", true},
    {"10.0.0.101/24", "10.0.0.200", "10.0.0.200/32", false},
    {"10.0.0.101/16", "10.0.0.200/32", "10.0.0.200/32", false},
    {"10.0.0.101/24", "10.0.1.200/24", "10.0.1.200/24", false},
    {"10.0.0.101/16", "10.0.1.200/24", "10.0.1.200/24", true},
};

/* The address in question is the second one, and this node has it. */
TEST_EACH(a_length_follows_the_network, COUNT_OF(networks))
{
	static struct cluster cluster = {.vips.count = 2};
	static struct local_addresses addresses = {
	    .at = {{.interface = "t0"}, {.interface = "t0"}}, .count = 2};
	struct vrrp_addresses loaded = {.lengths = {32}, .count = 2};

	prefix_parse(networks[_i].own, &addresses.at[0].prefix);
	prefix_parse(networks[_i].loaded, &addresses.at[1].prefix);
	prefix_parse("10.7.0.200/32", &cluster.vips.at[0]);
	prefix_parse(networks[_i].in_file, &cluster.vips.at[1]);
	settings.address = addresses.at[0].prefix.address;
	loaded.at[0] = cluster.vips.at[0].address;
	loaded.at[1] = cluster.vips.at[1].address;
	loaded.lengths[1] = addresses.at[1].prefix.length;
	ck_assert_int_eq(
	    own_network_has_moved(&addresses, &settings, &cluster, &loaded),
	    networks[_i].has_moved);
}
