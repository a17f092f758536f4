/*
 * Whether a controller's host is heard. Slow and hung controllers are in check_probe.c.
 */
#include <poll.h>

#include "fake_cmon.h"
#include "own_network.h"
#include "role/pinger.h"
#include "unit.h"

static void
ping_and_tend(struct pinger *pinger, const struct endpoint *endpoint)
{
	int running;

	pinger_ping(pinger, endpoint, 1, 0);
	curl_multi_perform(pinger->multi, &running);
	poll(NULL, 0, 100);
	pinger_tend(pinger);
}

/* Nobody has that address. The number of the abandoned socket goes to another one. */
TEST(another_socket_is_no_sign_of_life)
{
	struct endpoint silent = {.port = 9501};
	struct reply none = rpc_reply_none(REASON_NO_ANSWER);
	struct pinger pinger;
	int port = 0, other;

	if (!own_network_enter_with_peer())
		return;
	ck_assert_ptr_null(address_parse("10.9.0.77", &silent.address));
	pinger_init(&pinger, curl_multi_init());
	ping_and_tend(&pinger, &silent);
	pinger_fail(&pinger, &none);
	other = fake_cmon_listen("127.0.0.1", &port);
	ping_and_tend(&pinger, &silent);
	ck_assert_int_eq(pinger.heard_until, NEVER);
	close(other);
	pinger_clear(&pinger);
	curl_multi_cleanup(pinger.multi);
}
