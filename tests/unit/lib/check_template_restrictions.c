/* Which configurations of HAProxy may refuse the requests that measure availability. */
#include "host/template_restrictions.h"

#include "scratch.h"

#define WITH_TLS "bind /run/tls.sock accept-proxy ssl crt haproxy.pem\n"

static const struct {
	const char *haproxy_cfg;
	bool is_restricted;
} rows[] = {
    {"bind *:81\n" WITH_TLS, false},
    {"bind *:81 accept-proxy\n" WITH_TLS, true},
    {"bind *:81 ssl crt haproxy.pem verify required\n", true},
    {"bind *:81\n", false},
};

TEST_CASE(template_restrictions)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
}

TEST_EACH(a_restriction_is_published, COUNT_OF(rows))
{
	const char *published = BELOW(scratch, TEMPLATE_RESTRICTIONS_FILE);

	ck_assert_int_eq(file_make_parents(published), 0);
	scratch_put("haproxy.cfg", rows[_i].haproxy_cfg, 0600);
	template_restrictions_publish(scratch, "/haproxy.cfg");
	ck_assert_int_eq(file_exists(published), rows[_i].is_restricted);
}
