#include "programs/ccmgr_conf.h"

#include <string.h>

#include "unit.h"

/* The head of the file, as ccmgr 2.4 writes it. */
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

static struct text content;
static struct ccmgr_conf *conf;

static void
parse(const char *file)
{
	text_clear(&content);
	text_addf(&content, "%s", file);
	free(conf);
	conf = ccmgr_conf_parse(&content);
}

static void
end(void)
{
	text_free(&content);
	free(conf);
	conf = NULL;
}

/* Which controllers users get: by the id, the name or the URL, wherever that stands. */
static const struct {
	const char *file, *shown;
} selections[] = {
    {HEAD TAIL "single_controller: one\n", "127.0.0.1:9501"},
    {"single_controller: two\n" HEAD TAIL, "10.0.0.9:9501"},
    {HEAD TAIL "single_controller: local\n", "127.0.0.1:9501"},
    {HEAD TAIL "single_controller: \"10.0.0.9:9501\" # this\n", "10.0.0.9:9501"},
    {HEAD TAIL "single_controller: \"\"\n", "127.0.0.1:9501, 10.0.0.9:9501"},
    {HEAD "single_controller: three\n", ""},
    {"instances:\n- url: 'localhost:9501'\n  xid: x\n", "localhost:9501"},
    {"# first\ninstances: # all\r\n    - url: a:1\r\n", "a:1"},
    {"instances: [{name: my own, url: \"a:1\"}, {url: b}]\nsingle_controller: my own\n",
	"a:1"},
    {"", ""},
    {"- a list\n", ""},
    {"instances: {}\n", ""},
    {"other:\n    - url: 127.0.0.1:9501\n", ""},
};

TEST_CASE(ccmgr_conf)
{
	tcase_add_checked_fixture(tcase, NULL, end);
}

TEST_EACH(selected, COUNT_OF(selections))
{
	AUTO(text) shown = {0};

	parse(selections[_i].file);
	ck_assert_ptr_null(conf->fault);
	FOR_EACH (instance, conf->instances, conf->count)
		if (instance->is_shown)
			text_add_item(&shown, instance->url.text);
	ck_assert_str_eq(text_string(&shown), selections[_i].shown);
}

TEST(not_yaml)
{
	parse("instances:\n\t- url: a:1\n");
	ck_assert_str_eq(conf->fault, "is not valid YAML");
	ck_assert(!ccmgr_conf_set_url(&content, 0, "b:2"));
}

TEST(ports_name_and_version)
{
	parse(HEAD TAIL
	    "http_port: 8081\nacme_enabled: true\nacme_domains: [cc.example.net, b]\n");
	ck_assert_int_eq(conf->port, 8443);
	ck_assert_int_eq(conf->http_port, 8081);
	ck_assert_str_eq(conf->server_name, "cc.example.net");
	ck_assert(conf->is_recent);
	parse(HEAD "acme_enabled: false\nacme_domains: [cc.example.net]\n");
	ck_assert_int_eq(conf->port, 0);
	ck_assert_str_eq(conf->server_name, "");
	ck_assert(!conf->is_recent);
	parse("acme_enabled: true\nacme_domains: [\"a\\r\\nSet-Cookie: x\"]\n");
	ck_assert_str_eq(conf->server_name, "");
}

#define ONE(url) "instances:\n  - url: " url "\n"

/* NULL means that the input is refused. */
static const struct {
	const char *before, *url, *after;
} changes[] = {
    {ONE("a:1 # mine"), "b:22", ONE("b:22 # mine")},
    {ONE("\"[::1]:9501\""), "b:22", ONE("\"b:22\"")},
    {ONE("'b:22'"), "[::1]:9501", ONE("'[::1]:9501'")},
    {ONE("b:22"), "[::1]:9501", ONE("\"[::1]:9501\"")},
    {ONE("\"\\x61:1\""), "b:22", ONE("\"b:22\"")},
    {"\xef\xbb\xbf# Zürich 東京\r\n" ONE("a:1"), "b:22",
	"\xef\xbb\xbf# Zürich 東京\r\n" ONE("b:22")},
    {"single_controller: a:1\n" ONE("a:1") "x: a:1\n", "b:22",
	"single_controller: b:22\n" ONE("b:22") "x: a:1\n"},
    {ONE("a:1") "single_controller: 'a:1'\n", "b:22",
	ONE("b:22") "single_controller: 'b:22'\n"},
    {ONE("&u a:1") "single_controller: *u\n", "b:22",
	ONE("&u b:22") "single_controller: *u\n"},
    {ONE("&u a:1") "  - url: *u\n", "b:22", NULL},
};

TEST_EACH(changed, COUNT_OF(changes))
{
	const char *after = changes[_i].after;

	parse(changes[_i].before);
	ck_assert_int_eq(
	    ccmgr_conf_set_url(&content, 0, changes[_i].url), after != NULL);
	ck_assert_str_eq(content.data, after ? after : changes[_i].before);
}

/*
 * Each text is repeated, with a number for its "#"; libyaml would need minutes for
 * that.
 */
static const char *const costly[] = {"[", "{a: ", "- ", "- &a# x\n", "%TAG !a#! b\n"};

TEST_EACH(work_is_bounded, COUNT_OF(costly))
{
	const char *piece = costly[_i], *mark = strchr(piece, '#');
	AUTO(text) file = {0};

	for (int i = 0; i < 60000; i++)
		if (mark)
			text_addf(
			    &file, "%.*s%d%s", (int)(mark - piece), piece, i, mark + 1);
		else
			text_addf(&file, "%s", piece);
	parse(file.data);
	ck_assert_ptr_nonnull(strstr(conf->fault, "nested too deeply"));
}
