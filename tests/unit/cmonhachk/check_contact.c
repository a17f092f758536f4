/*
 * Whether a controller's host is heard. Slow and hung controllers are in check_probe.c.
 */
#include <poll.h>

#include "fake_cmon.h"
#include "own_network.h"
#include "role/contact.h"
#include "unit.h"

static void
ping_and_tend(struct contact *contact, const struct endpoint *endpoint)
{
	int running;

	contact_ping(contact, endpoint, 1, 0);
	curl_multi_perform(contact->multi, &running);
	poll(NULL, 0, 100);
	contact_tend(contact);
}

/* Nobody has that address. The number of the abandoned socket goes to another one. */
TEST(another_socket_is_no_sign_of_life)
{
	struct endpoint silent = {.port = 9501};
	struct reply none = rpc_reply_none(REASON_NO_ANSWER);
	struct contact contact;
	int port = 0, other;

	if (!own_network_enter_with_peer())
		return;
	ck_assert_ptr_null(address_parse("10.9.0.77", &silent.address));
	contact_init(&contact, curl_multi_init());
	ping_and_tend(&contact, &silent);
	contact_fail(&contact, &none);
	other = fake_cmon_listen("127.0.0.1", &port);
	ping_and_tend(&contact, &silent);
	ck_assert_int_eq(contact.heard_until, NEVER);
	close(other);
	contact_clear(&contact);
	curl_multi_cleanup(contact.multi);
}
