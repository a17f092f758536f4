/* Which configurations of HAProxy may refuse the requests that measure availability. */
#include "host/template_restrictions.h"

#include "parsed.h"
#include "scratch.h"

#define FORWARD(list) VIP CC1 CC2 "[ui]\nforward = " list "\n"
#define WITH_TLS      "bind /run/tls.sock accept-proxy ssl crt haproxy.pem\n"

static const struct {
	const char *cluster_file, *haproxy_cfg;
	bool is_restricted;
} rows[] = {
    {FORWARD("81:443"), "bind *:81\n" WITH_TLS, false},
    {FORWARD("81:443"), "bind *:81 accept-proxy\n" WITH_TLS, true},
    {FORWARD("81:443"), "bind *:81 ssl crt haproxy.pem verify required\n", true},
    /* This serves users by plain HTTP, and must not be measured as an outage. */
    {FORWARD("81:80"), "bind *:81\n", true},
    /* Here the web UI itself answers, in the protocol of its port. */
    {FORWARD("81:443/tcp"), "bind *:81\n", false},
};

TEST_CASE(template_restrictions)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
}

TEST_EACH(a_restriction_is_published, COUNT_OF(rows))
{
	const char *published = BELOW(scratch, TEMPLATE_RESTRICTIONS_FILE);

	ck_assert_int_eq(file_make_parents(published), 0);
	ck_assert_int_eq(parsed_from(rows[_i].cluster_file), 0);
	scratch_put("haproxy.cfg", rows[_i].haproxy_cfg, 0600);
	template_restrictions_publish(scratch, "/haproxy.cfg", parsed_cluster);
	ck_assert_int_eq(file_exists(published), rows[_i].is_restricted);
}
