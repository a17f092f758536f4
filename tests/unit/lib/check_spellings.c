/* The ways in which people write the values of the cluster file. */
#include "cluster/keys.h"
#include "parsed.h"

#define IN_CLUSTER "[cluster]\n"
#define IN_UI      VIP "[ui]\n"
#define IN_CHECK   VIP "[check]\n"
#define IN_NODE    VIP "[node cc4]\naddress = 10.0.0.104\n"
#define PIN_A      "sha256//AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
#define PIN_B      "sha256//BBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBA="

static const struct {
	const char *before, *written, *plain;
} spellings[] = {
    {IN_CLUSTER, "vip: 10.0.0.200/24 fd00::2", "vip = 10.0.0.200/24, fd00::2"},
    {IN_CLUSTER, "vip = 10.0.0.200\t10.0.0.201,", "vip = 10.0.0.200, 10.0.0.201"},
    {VIP, "preempt = 1", "preempt = yes"},
    {VIP, "advert_interval\u00a0=\u00a0500\u202fms", "advert_interval = 500ms"},
    {VIP, "balancer_delay = 1 m 30 s", "balancer_delay = 90s"},
    {IN_UI, "forward: 81:80 82:443/tcp", "forward = 81:80, 82:443/tcp"},
    {IN_UI, "trusted_proxies: fd00::5 ::1 10.0.0.0/8",
	"trusted_proxies = fd00::5, ::1, 10.0.0.0/8"},
    {IN_UI, "tls_ciphers = HIGH !SHA1 : !MD5", "tls_ciphers = HIGH:!SHA1:!MD5"},
    {IN_UI, "cut_sessions = 0", "cut_sessions = no"},
    {IN_UI, "stats = 0", "stats = off"},
    {IN_UI, "client_connections = 0", "client_connections = off"},
    {IN_CHECK, "allow = 10.0.0.0/8 0.0.0.0/0", "allow = 10.0.0.0/8, 0.0.0.0/0"},
    {IN_CHECK, "listener_users = a b, c", "listener_users = a, b, c"},
    {IN_CHECK, "s9s_home: /srv/a: b", "s9s_home = /srv/a: b"},
    {IN_NODE, "roles = controller proxy", "roles = controller, proxy"},
    {VIP "[node cc4]\n", "address: 10.0.0.104", "address = 10.0.0.104"},
};

static const struct {
	const char *before, *written, *message;
} mistakes[] = {
    {IN_CLUSTER, "vip = 10.0.0.200 255.255.255.0", "write 10.0.0.200/24 "},
    {IN_CLUSTER, "vip = 10.0.0.200/255.255.255.128", "write 10.0.0.200/25 "},
    {IN_CLUSTER, "vip = 10.0.0.200/24 255.255.255.0", "write 10.0.0.200/24 "},
    {IN_CHECK, "allow = 10.2.0.5 10.1.0.0 255.255.0.0", "write 10.1.0.0/16 "},
    {IN_CHECK, "allow = 10.2.0.5, 10.1.0.0/255.255.0.0", "write 10.1.0.0/16 "},
    {IN_CHECK, "allow = 10.1.0.0\u00a00.0.255.255", "write 10.1.0.0/16 "},
    {IN_CHECK, "allow = 10.0.0.0 254.0.0.0", "write 10.0.0.0/7 "},
    {IN_CHECK, "allow = 0.0.0.0 0.0.0.0", "write 0.0.0.0/0 "},
    {IN_CHECK, "allow = fd00:: ffff:ffff::", "write fd00::/32 "},
    {IN_CHECK, "allow = 10.1.0.0 255.0.255.0", "has an invalid netmask"},
    {IN_UI, "trusted_proxies = 10.1.0.7 255.255.255.255", "write 10.1.0.7/32 "},
    {IN_CHECK, "allow = 10.1.0.0 /16", "expected: ADDRESS[/LENGTH]"},
    {IN_CHECK, "allow = 10.1.0.1; 10.1.0.2", "expected: ADDRESS[/LENGTH]"},
    {IN_CLUSTER, "vip: https://10.0.0.200/", "\"https://10.0.0.200/\" is not an IPv4"},
    {IN_UI, "forward = ,", "must be LISTEN:PORT"},
    {IN_NODE, "roles = ,", "must contain only controller and proxy"},
    {IN_NODE, "pin = ,", "is not the pin of a key"},
};

static int
parse_with(const char *before, const char *line)
{
	return parsed_from(FORMAT("%s%s\n" NODES, before, line));
}

START_TEST(means_what_it_says)
{
	uint64_t plain;

	ck_assert_int_eq(parse_with(spellings[_i].before, spellings[_i].plain), 0);
	plain = keys_sum(parsed_cluster);
	ck_assert_int_eq(parse_with(spellings[_i].before, spellings[_i].written), 0);
	ck_assert_uint_eq(keys_sum(parsed_cluster), plain);
}
END_TEST

START_TEST(is_refused_with_the_right_form)
{
	const char *said;

	ck_assert_int_eq(parse_with(mistakes[_i].before, mistakes[_i].written), -1);
	said = text_string(&parsed_problems.lines);
	ck_assert_msg(strstr(said, mistakes[_i].message), "%s", said);
}
END_TEST

START_TEST(pins_may_have_a_space_between_them)
{
	char list[] = PIN_A " " PIN_B, pins[PINS_LENGTH + 1];

	ck_assert_ptr_null(pins_parse(list, pins));
	ck_assert_str_eq(pins, PIN_A ";" PIN_B);
}
END_TEST

/* Such a file may be in force, and must still be read after an upgrade. */
START_TEST(an_item_after_a_comma_is_an_address)
{
	ck_assert_int_eq(parse_with(IN_CHECK, "allow = 10.1.0.0, 255.255.0.0"), 0);
	ck_assert_uint_eq(parsed_cluster->allow.count, 2);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("spellings");
	TCase *cases = tcase_create("spellings");

	tcase_add_checked_fixture(cases, parsed_begin, parsed_end);
	tcase_add_loop_test(cases, means_what_it_says, 0, COUNT_OF(spellings));
	tcase_add_loop_test(
	    cases, is_refused_with_the_right_form, 0, COUNT_OF(mistakes));
	tcase_add_test(cases, pins_may_have_a_space_between_them);
	tcase_add_test(cases, an_item_after_a_comma_is_an_address);
	suite_add_tcase(suite, cases);
	return suite;
}
