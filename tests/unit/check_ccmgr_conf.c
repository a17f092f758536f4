#include "programs/ccmgr_conf.h"

#include <string.h>

#include "unit.h"

/* As ccmgr 2.4 writes it. */
#define HEAD                                                                           \
	"instances:\n"                                                                 \
	"    - xid: one\n"                                                             \
	"      url: 127.0.0.1:9501\n"                                                  \
	"      name: local\n"                                                          \
	"      preferences:\n"                                                         \
	"        url: nothing\n"                                                       \
	"    - xid: two\n"                                                             \
	"      url: \"10.0.0.9:9501\"\n"                                               \
	"      controllers:\n"                                                         \
	"        - url: nothing\n"
#define TAIL "port: 8443\npool_visible: true\n"

static struct text content, changed;
static struct ccmgr_conf conf;

static void
parse(const char *file)
{
	text_clear(&content);
	text_addf(&content, "%s", file);
	ccmgr_conf_parse(&content, &conf);
}

static void
end(void)
{
	text_free(&content);
	text_free(&changed);
}

/* Which controller users get: by the id, the name or the URL, wherever that stands. */
START_TEST(selected)
{
	static const struct {
		const char *file, *url;
	} cases[] = {
	    {HEAD TAIL "single_controller: one\n", "127.0.0.1:9501"},
	    {"single_controller: two\n" HEAD TAIL, "10.0.0.9:9501"},
	    {HEAD TAIL "single_controller: local\n", "127.0.0.1:9501"},
	    {HEAD TAIL "single_controller: \"10.0.0.9:9501\" # this\n",
		"10.0.0.9:9501"},
	    {"instances:\n- url: 'localhost:9501'\n  xid: x\n", "localhost:9501"},
	    {"# first\ninstances:\r\n    - url: a:1\r\n", "a:1"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		parse(cases[i].file);
		ck_assert_msg(!conf.fault, "%s: %s", cases[i].file, conf.fault);
		ck_assert_str_eq(conf.url, cases[i].url);
	}
}
END_TEST

START_TEST(not_understood)
{
	static const char *const files[] = {"", "port: 443\n", "instances: []\n",
	    "instances: [{url: \"127.0.0.1:9501\"}]\n", HEAD TAIL,
	    HEAD "single_controller: three\n", "instances:\n    - xid: one\n",
	    "other:\n    - url: 127.0.0.1:9501\n"};

	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		parse(files[i]);
		ck_assert_msg(conf.fault, "understood: %s", files[i]);
		ck_assert_str_eq(conf.url, "");
	}
}
END_TEST

START_TEST(port_and_version)
{
	parse(HEAD TAIL "single_controller: one\n");
	ck_assert_int_eq(conf.port, 8443);
	ck_assert(conf.is_recent);
	parse(HEAD "single_controller: one\n");
	ck_assert_int_eq(conf.port, 0);
	ck_assert(!conf.is_recent);
}
END_TEST

/* Only the value changes, and back again to the byte, quotes included. */
START_TEST(replaced)
{
	const char *file = "single_controller: two\n" HEAD TAIL;

	parse(file);
	ccmgr_conf_replace(&content, &conf, "127.0.0.1:10001", &changed);
	ck_assert_ptr_nonnull(
	    strstr(changed.data, "xid: two\n      url: 127.0.0.1:10001\n"));
	ck_assert_ptr_nonnull(strstr(changed.data, "url: 127.0.0.1:9501\n"));
	ccmgr_conf_parse(&changed, &conf);
	ck_assert_str_eq(conf.url, "127.0.0.1:10001");
	text_clear(&content);
	ccmgr_conf_replace(&changed, &conf, "\"10.0.0.9:9501\"", &content);
	ck_assert_str_eq(content.data, file);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("ccmgr_conf");
	TCase *cases = tcase_create("ccmgr_conf");

	tcase_add_checked_fixture(cases, NULL, end);
	tcase_add_test(cases, selected);
	tcase_add_test(cases, not_understood);
	tcase_add_test(cases, port_and_version);
	tcase_add_test(cases, replaced);
	suite_add_tcase(suite, cases);
	return suite;
}
