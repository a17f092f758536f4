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

TEST_CASE(spellings)
{
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
}

TEST_EACH(means_what_it_says, COUNT_OF(spellings))
{
	uint64_t plain;

	ck_assert_int_eq(parse_with(spellings[_i].before, spellings[_i].plain), 0);
	plain = keys_sum(parsed_cluster);
	ck_assert_int_eq(parse_with(spellings[_i].before, spellings[_i].written), 0);
	ck_assert_uint_eq(keys_sum(parsed_cluster), plain);
}

TEST_EACH(is_refused_with_the_right_form, COUNT_OF(mistakes))
{
	const char *said;

	ck_assert_int_eq(parse_with(mistakes[_i].before, mistakes[_i].written), -1);
	said = text_string(&parsed_problems.lines);
	ck_assert_msg(strstr(said, mistakes[_i].message), "%s", said);
}

TEST(pins_may_have_a_space_between_them)
{
	char list[] = PIN_A " " PIN_B, pins[PINS_LENGTH + 1];

	ck_assert_ptr_null(pins_parse(list, pins));
	ck_assert_str_eq(pins, PIN_A ";" PIN_B);
}

/* Such a file may be in force, and must still be read after an upgrade. */
TEST(an_item_after_a_comma_is_an_address)
{
	ck_assert_int_eq(parse_with(IN_CHECK, "allow = 10.1.0.0, 255.255.0.0"), 0);
	ck_assert_uint_eq(parsed_cluster->allow.count, 2);
}
