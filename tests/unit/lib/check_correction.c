#include "parsed.h"

#define IN_CLUSTER "[cluster]\n"
#define IN_UI      VIP "[ui]\n"
#define IN_CHECK   VIP "[check]\n"
#define IN_NODE    VIP "[node cc4]\n"

/* Without `meant` nothing may be proposed. */
static const struct {
	const char *before, *written, *reason, *meant;
} lines[] = {
    {IN_CLUSTER, "vip = \"10.0.0.200/24'", "quotes", "vip = 10.0.0.200/24"},
    {IN_CLUSTER, "vip = 10.0.0.200/24 10.0.0.201/24", "a missing comma",
	"vip = 10.0.0.200/24, 10.0.0.201/24"},
    {IN_CLUSTER, "vip = 10.0.0.200/24,", "an extra separator", "vip = 10.0.0.200/24"},
    {IN_CLUSTER, "vip = 010.000.00.200", "leading zeros", "vip = 10.0.0.200"},
    {IN_CLUSTER, "vip = https://10.0.0.200/", "a URL", "vip = 10.0.0.200"},
    {IN_CLUSTER, "vip = 10.0.0.200, http://[fd00::2]:81/ui",
	"a URL and a port and brackets", "vip = 10.0.0.200, fd00::2"},
    {IN_CLUSTER, "vip = [ '10.0.0.200', 'fd00::2' ]", "quotes and brackets",
	"vip = 10.0.0.200, fd00::2"},
    {IN_CLUSTER, "vip = 10.0.0.200/255.255.255.0", "a netmask", "vip = 10.0.0.200"},
    {IN_CLUSTER, "vip = 10.0.0.200 / 24", "an extra space", "vip = 10.0.0.200/24"},
    {IN_CLUSTER, "vip: 10.0.0.200", "a colon", "vip = 10.0.0.200"},
    {VIP, "interface = \"eth1", "quotes", "interface = eth1"},
    {IN_UI, "forward = 81:80;82:443", "a missing comma", "forward = 81:80, 82:443"},
    {IN_UI, "follow = yes;", "an extra separator", "follow = yes"},
    {IN_UI, "stats = 9700# ours", "a comment", "stats = 9700"},
    {IN_CHECK, "interval = 250 ms", "an extra space", "interval = 250ms"},
    {IN_UI, "certificate = ``", "quotes", "certificate ="},
    {IN_CHECK, "listener_users = a b c", "a missing comma", "listener_users = a, b, c"},
    {IN_NODE, "address = 10.0.0.104/24", "a prefix length", "address = 10.0.0.104"},
    {IN_NODE, "address = 10.0.0.104:9501", "a port", "address = 10.0.0.104"},
    {IN_CLUSTER, "vip = \"10.0.0.300\"", "is not an IPv4", NULL},
    {IN_NODE, "address = https://cc4.example.net/", "is not an IPv4", NULL},
    /* Without its mask the address would be one host. */
    {IN_CHECK, "allow = 10.1.0.0/255.255.0.0", "invalid prefix length", NULL},
};

static int
parse_with(const char *before, const char *line)
{
	char *content = format_string("%s%s\n" NODES, before, line);
	int result = parsed_from(content);

	free(content);
	return result;
}

START_TEST(says_what_to_write)
{
	const char *said, *advice;
	char *wanted;

	ck_assert_int_eq(parse_with(lines[_i].before, lines[_i].written), -1);
	said = text_string(&parsed_problems.lines);
	advice = strstr(said, ": write ");
	ck_assert_msg(
	    parsed_problems.errors == 1 && strstr(said, lines[_i].reason), "%s", said);
	if (!lines[_i].meant) {
		ck_assert_ptr_null(advice);
		return;
	}
	wanted = format_string(": write %s\n", lines[_i].meant);
	ck_assert_pstr_eq(advice, wanted);
	free(wanted);
	ck_assert_int_eq(parse_with(lines[_i].before, lines[_i].meant), 0);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("correction");
	TCase *cases = tcase_create("correction");

	tcase_add_checked_fixture(cases, parsed_begin, parsed_end);
	tcase_add_loop_test(
	    cases, says_what_to_write, 0, sizeof(lines) / sizeof(lines[0]));
	suite_add_tcase(suite, cases);
	return suite;
}
