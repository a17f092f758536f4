/*
 * The cookie that holds the sessions of all nodes.
 */
#include "cluster/session_cookie.h"
#include "unit.h"

TEST(a_field_is_found_by_its_whole_name)
{
	const char *cookie = "~cc10:a~xcc1:b~cc1:c:d==~cc2:~cc3:e";
	AUTO_FREE char *middle = session_cookie_find(cookie, "cc1");
	AUTO_FREE char *last = session_cookie_find(cookie, "cc3");

	ck_assert_str_eq(middle, "c:d==");
	ck_assert_str_eq(last, "e");
	ck_assert_ptr_null(session_cookie_find(cookie, "cc2"));
	ck_assert_ptr_null(session_cookie_find(cookie, "cc"));
	ck_assert_ptr_null(session_cookie_find("plain", "cc1"));
}

TEST(a_session_cannot_forge_a_field_or_an_attribute)
{
	AUTO(text) cookie = {0};

	ck_assert(session_cookie_add(&cookie, "cc1", "a="));
	ck_assert(!session_cookie_add(&cookie, "cc2", "b~cc3:c"));
	ck_assert(!session_cookie_add(&cookie, "cc2", "b;Path=/x"));
	ck_assert(!session_cookie_add(&cookie, "cc2", ""));
	ck_assert(session_cookie_add(&cookie, "cc3", "d"));
	ck_assert_str_eq(cookie.data, "~cc1:a=~cc3:d");
}

TEST(a_full_cookie_fits_every_browser)
{
	const char *attributes = "sid=; Path=/; HttpOnly; Secure; SameSite=None";
	const size_t elevation = 52;
	AUTO(text) cookie = {0};

	for (int i = 0; i < 4096; i++)
		session_cookie_add(&cookie, "n", "s");
	ck_assert_uint_gt(cookie.length, 3500);
	ck_assert_uint_le(cookie.length + strlen(attributes) + elevation, 4096);
}
