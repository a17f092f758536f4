#include "base/neighbour.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "own_network.h"
#include "unit.h"

static struct neighbour
neighbour(const char *text)
{
	struct neighbour one = {.answered = false};

	ck_assert(!address_parse(text, &one.address));
	return one;
}

static const unsigned char mac[] = {2, 0, 0, 0, 0, 0x0b};

/* Another machine on the link answers, for its own addresses and for no others. */
TEST(answers)
{
	struct neighbour list[] = {neighbour("10.9.0.200"), neighbour("10.9.0.201"),
	    neighbour("10.9.0.2"), neighbour("fd00:9::2"), neighbour("fd00:9::3")};
	clock_ms_t begin;

	if (!own_network_enter_with_peer())
		return;
	/* The kernel takes its own time to bring a new link into service. */
	for (size_t i = 2; i <= 3; i++) {
		struct neighbour first = list[i];

		ck_assert_int_eq(
		    neighbour_query("t0", NULL, &first, 1, 2, PATIENCE), 0);
		ck_assert(first.answered);
	}
	begin = clock_now();
	ck_assert_int_eq(neighbour_query("t0", NULL, list, 5, 2, 500), 0);
	ck_assert_int_ge(clock_now() - begin, 500);
	ck_assert(list[0].answered && !list[1].answered && list[2].answered &&
		  list[3].answered && !list[4].answered);
	ck_assert_mem_eq(list[0].mac, mac, MAC_LENGTH);
	ck_assert_mem_eq(list[2].mac, mac, MAC_LENGTH);
	ck_assert_mem_eq(list[3].mac, mac, MAC_LENGTH);
	/* When all have answered there is nothing to wait for. */
	list[0] = neighbour("10.9.0.200");
	list[1] = neighbour("10.9.0.2");
	begin = clock_now();
	ck_assert_int_eq(neighbour_query("t0", NULL, list, 2, 1, 30000), 0);
	ck_assert(list[0].answered && list[1].answered);
	ck_assert_int_lt(clock_now() - begin, 30000);
	ck_assert_int_eq(neighbour_query("lo", NULL, list, 1, 1, 100), -1);
	ck_assert_int_eq(errno, ENOTSUP);
	ck_assert_int_eq(neighbour_query("nowhere", NULL, list, 1, 1, 100), -1);
	ck_assert_int_eq(errno, ENODEV);
}

TEST_EACH(a_request_has_the_present_mac_address, 2)
{
	const struct address target = neighbour(_i ? "fd00:9::9" : "10.9.0.9").address;
	clock_ms_t deadline = clock_now() + PATIENCE;
	struct neighbour_message heard = {0};
	struct neighbour_link near, far;

	if (!own_network_enter_with_peer())
		return;
	own_network_ip("link add near up type veth peer name far");
	own_network_ip("link set far up");
	own_network_ip("address add fe80::1/64 dev near nodad");
	ck_assert_int_eq(
	    neighbour_open(&near, "near") | neighbour_open(&far, "far"), 0);
	own_network_ip("link set near address 02:00:00:00:00:0b");
	while (!address_equal(&heard.address, &target) && clock_left(deadline) > 0) {
		neighbour_ask(&near, &target, NULL);
		if (neighbour_wait(&far, 10))
			neighbour_receive(&far, &heard);
	}
	ck_assert_mem_eq(heard.mac, mac, MAC_LENGTH);
	neighbour_close(&near);
	neighbour_close(&far);
}
