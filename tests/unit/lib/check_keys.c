#include <signal.h>
#include <stddef.h>
#include <sys/param.h>

#include "cluster/keys.h"
#include "parsed.h"
#include "unit.h"

/* Every key with a range: the last value inside and the first outside, both sides. */
static const struct {
	enum section section;
	const char *name, *unit;
	int low, high;
} ranges[] = {
    {SECTION_CLUSTER, "virtual_router_id", "", 1, 255},
    {SECTION_CLUSTER, "advert_interval", "ms", 50, 10000},
    {SECTION_CLUSTER, "vrrp_version", "", 2, 3},
    {SECTION_CLUSTER, "lost_adverts", "", 2, 20},
    {SECTION_CLUSTER, "balancer_delay", "ms", 1000, 600000},
    {SECTION_UI, "stats", "", 1, 65535},
    {SECTION_CHECK, "port", "", 1, 65535},
    {SECTION_CHECK, "interval", "ms", 100, 60000},
    {SECTION_UI, "leader_port", "", 1, 65535},
    {SECTION_UI, "client_connections", "", 10, 4000},
    {SECTION_UI, "request_timeout", "ms", 1000, 60000},
    {SECTION_CHECK, "deadline", "ms", 100, 10000},
    {SECTION_CHECK, "rpc_port", "", 1, 65535},
    {SECTION_NODE, "priority", "", 1, 254},
};

#define RANGES (sizeof(ranges) / sizeof(ranges[0]))

static const char *
set(const struct key *key, const char *unit, int number, char *buffer)
{
	void *owner = key->section == SECTION_NODE ? (void *)&parsed_cluster->nodes[0]
						   : (void *)parsed_cluster;
	char value[64];

	snprintf(value, sizeof(value), "%d%s", number, unit);
	return key_set(key, value, owner, buffer);
}

TEST_CASE(keys)
{
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
}

TEST_EACH(range, (int)RANGES)
{
	const struct key *key = key_find(ranges[_i].section, ranges[_i].name);
	const char *unit = ranges[_i].unit;
	int low = ranges[_i].low, high = ranges[_i].high;
	int most = *unit ? MAX(high, 3600000) : high <= 255 ? 255 : 65535;
	char buffer[KEY_REASON_MAX], wanted[KEY_REASON_MAX];
	int *field;

	ck_assert_ptr_nonnull(key);
	field = (int *)((char *)(key->section == SECTION_NODE
				     ? (void *)&parsed_cluster->nodes[0]
				     : (void *)parsed_cluster) +
			key->offset);
	ck_assert_ptr_null(set(key, unit, low, buffer));
	ck_assert_int_eq(*field, low);
	ck_assert_ptr_null(set(key, unit, high, buffer));
	ck_assert_int_eq(*field, high);
	for (int i = 0; i < 2; i++) {
		int outside = i ? high + 1 : low - 1, before = *field;

		/* For such a key 0 is one of the words for off. */
		if (!outside && ends_with(key->form, "| off"))
			continue;
		snprintf(wanted, sizeof(wanted),
		    "\"%d%s\" is out of range (expected: %s, range %d%s to %d%s)",
		    outside, unit, key->form, low, unit, high, unit);
		ck_assert_str_eq(set(key, unit, outside, buffer), wanted);
		/* For a file that is in force. */
		ck_assert_int_eq(*field, outside && outside <= most ? outside : before);
	}
}

TEST(the_row_decides_how_long_a_duration_may_be)
{
	struct key key = *key_find(SECTION_UI, "request_timeout");
	char buffer[KEY_REASON_MAX];

	key.high = 86400000;
	ck_assert_ptr_null(key_set(&key, "3h", parsed_cluster, buffer));
	ck_assert_int_eq(parsed_cluster->request_timeout, 10800000);
	ck_assert_ptr_null(key_set(&key, "1d", parsed_cluster, buffer));
	ck_assert_ptr_nonnull(key_set(&key, "1d 1ms", parsed_cluster, buffer));
	ck_assert_int_eq(parsed_cluster->request_timeout, 86400000);
}

TEST(ranges_are_complete)
{
	FOR_EACH (key, keys, key_count) {
		bool is_listed = false;

		if (!key->high || strstr(key->form, "comma list"))
			continue;
		FOR_EACH_OF (row, ranges)
			is_listed |= key_find(row->section, row->name) == key;
		ck_assert_msg(is_listed, "add the key %s to ranges[]", key->name);
	}
}

TEST(table_is_sound)
{
	char buffer[KEY_REASON_MAX];

	for (size_t i = 0; i < key_count; i++) {
		const struct key *key = &keys[i];
		void *owner = key->section == SECTION_NODE
				  ? (void *)&parsed_cluster->nodes[0]
				  : (void *)parsed_cluster;

		ck_assert_ptr_eq(key_find(key->section, key->name), key);
		ck_assert_msg(*key->form && *key->help, "%s", key->name);
		ck_assert_msg(key->help[strlen(key->help) - 1] == '.', "%s", key->name);
		if (key->default_value && !key->default_text) {
			const char *reason =
			    key_set(key, key->default_value, owner, buffer);

			ck_assert_msg(!reason, "%s: %s", key->name, reason);
		}
		/* The keys of a section are together, in the order of the enum. */
		if (i)
			ck_assert_int_ge(key->section, keys[i - 1].section);
	}
	for (enum section section = 0; section < SECTIONS; section++)
		ck_assert_int_eq(section_find(section_name(section)), section);
	ck_assert_int_eq(section_find("bogus"), SECTIONS);
	ck_assert_ptr_null(key_find(SECTION_CLUSTER, "port"));
}

TEST(long_value)
{
	char value[3000];

	memset(value, '9', sizeof(value));
	value[sizeof(value) - 1] = '\0';
	text_addf(&parsed_source, VIP "virtual_router_id = %s\n" NODES, value);
	ck_assert_int_eq(
	    cluster_parse(&parsed_source, parsed_cluster, &parsed_problems), -1);
	/* However long the value is, the reason is still reported. */
	ck_assert_msg(strstr(parsed_problems.lines.data, " has too many digits"), "%s",
	    parsed_problems.lines.data);
	ck_assert_uint_lt(parsed_problems.lines.length, 600);
}

/* [cluster] and [node] both have an "interface". */
TEST(lines_are_found_by_section_and_name)
{
	const struct node *nodes = parsed_cluster->nodes;

	ck_assert_int_eq(
	    parsed_from(VIP "interface = eth1\n" NODES "interface = eth2\n"), 0);
	ck_assert_int_eq(
	    key_place(parsed_cluster, SECTION_CLUSTER, "interface").line, 3);
	ck_assert_int_eq(key_place(parsed_cluster, SECTION_CHECK, "port").line, 0);
	ck_assert_int_eq(key_node_place(&nodes[1], "interface").line, 0);
	ck_assert_int_eq(key_node_place(&nodes[2], "interface").line, 10);
	ck_assert_str_eq(key_node_place(&nodes[2], "address").section, "node cc3");
}

/* A rule that names a key which is not in the table, or not in that section. */
TEST_ABORTS(unknown_line_is_an_assertion, 2)
{
	key_place(parsed_cluster, SECTION_UI, _i ? "port" : "bogus");
}

TEST(explains_every_key)
{
	char *line;

	keys_explain(&parsed_source);
	ck_assert_int_eq(strncmp(parsed_source.data, "[cluster]\n    vip = ", 20), 0);
	ck_assert_ptr_nonnull(strstr(parsed_source.data, "\n\n[ui]\n    forward = "));
	ck_assert_ptr_nonnull(strstr(parsed_source.data, "\n\n[check]\n    port = "));
	ck_assert_ptr_nonnull(
	    strstr(parsed_source.data, "\n\n[node NAME]\n    address = "));
	for (size_t i = 0; i < key_count; i++) {
		char wanted[256];

		snprintf(wanted, sizeof(wanted), "\n    %s = %s\n", keys[i].name,
		    keys[i].form);
		ck_assert_msg(strstr(parsed_source.data, wanted), "%s", keys[i].name);
	}
	for (line = strtok(parsed_source.data, "\n"); line; line = strtok(NULL, "\n"))
		ck_assert_msg(strlen(line) <= 80, "%s", line);
}
