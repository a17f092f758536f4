#include "haproxy/refusals.h"

#include "unit.h"

/* This output is from HAProxy 2.6.12. */
static const char output[] =
    "Pid: 7\n\n"
    "# table: cmonha_ui_refused_connections, type: ipv6, size:100, used:3\n"
    "0x55d0: key=::ffff:10.0.0.52 use=0 exp=3599000 conn_rate(3600000)=2\n"
    "0x55d1: key=::ffff:10.0.0.53 use=0 exp=3599000 conn_rate(3600000)=20\n"
    "0x55d2: key=fd00:: use=0 exp=1000 conn_rate(3600000)=0\n\n"
    "# table: cmonha_ui_refused_changes, type: ipv6, size:100, used:1\n"
    "0x55d3: key=fd00::9 use=0 exp=3599000 conn_rate(3600000)=4\n";

TEST(each_table_counts_for_itself)
{
	struct refusals connections = refusals_read(output, REFUSED_CONNECTIONS);
	struct refusals changes = refusals_read(output, REFUSED_CHANGES);

	ck_assert_int_eq(connections.count, 23);
	ck_assert_int_eq(connections.clients, 3);
	ck_assert_str_eq(ADDRESS_TEXT(&connections.most), "10.0.0.53");
	ck_assert_int_eq(changes.count, 4);
	ck_assert_str_eq(ADDRESS_TEXT(&changes.most), "fd00::9");
}

TEST(a_template_without_the_table)
{
	ck_assert_int_eq(
	    refusals_read("Pid: 7\n\nNo such table\n", REFUSED_CHANGES).count, 0);
}
