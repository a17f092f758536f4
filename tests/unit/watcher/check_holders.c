/*
 * What tests/model leaves out: fast advertisements, a HAProxy without a server, proxy
 * ARP, a full table, and the findings.
 */
#include "failover/holders.h"

#include <string.h>

#include "base/member.h"
#include "unit.h"
#include "cluster/finding.h"
#include "failover/holder_findings.h"

static struct vip_monitor monitor;
static struct holders *const holders = &monitor.holders;
static struct settings settings;
static const unsigned char low[MAC_LENGTH] = {2, 1}, high[MAC_LENGTH] = {2, 3};

static void
begin(void)
{
	monitor =
	    (struct vip_monitor){.holders.own_mac = {2, 2}, .instance.vips.count = 1};
	address_parse("10.0.0.200", monitor.instance.vips.at);
	address_parse("10.0.0.101", settings.peers.at);
	settings.peers.count = 1;
	holders_begin(holders, 70);
}

/* The machine answers if it is asked. With NULL nobody answers. */
static bool
gives_way_after(int milliseconds, const unsigned char *mac, bool is_active, bool serves)
{
	bool before = holders->gives_way, has_changed;

	holders_pass(holders, milliseconds);
	if (holders_question_is_due(holders, is_active) && mac)
		holders_note(holders, NEIGHBOUR_ANSWERS, mac, 0);
	has_changed = holders_judge(holders, is_active, serves);
	ck_assert_int_eq(has_changed, holders->gives_way != before);
	return holders->gives_way;
}

static void
peer_announces(const unsigned char *mac)
{
	holders_note(holders, NEIGHBOUR_ANNOUNCES, mac, 0);
	holders_identify(holders, mac, settings.peers.at);
}

TEST_CASE(holders)
{
	tcase_add_checked_fixture(tcase, begin, NULL);
}

/*
 * The holder's announcement and answer are still fresh when keepalived is about to
 * elect.
 */
TEST_EACH(only_a_living_holder_delays_a_fast_takeover, 2)
{
	holders_note_advert(holders, 180, 70, 6);
	peer_announces(low);
	ck_assert(!gives_way_after(0, low, false, true));
	ck_assert_int_eq(gives_way_after(280, _i ? low : NULL, false, true), _i);
}

TEST(an_answer_is_enough_at_first)
{
	ck_assert(gives_way_after(140, low, false, true));
	ck_assert(!gives_way_after(1200, low, false, true));
}

/* Returns the milliseconds for which this node stays active beside the rival. */
static int
contest(const unsigned char *rival, bool serves)
{
	int waited = 0;

	for (; waited < 10000; waited += 50) {
		peer_announces(rival);
		if (gives_way_after(50, rival, true, serves))
			break;
	}
	return waited;
}

TEST_EACH(turns, 4)
{
	ck_assert_int_eq(contest(_i % 2 ? low : high, _i >= 2), (_i + 1) * 1250);
}

TEST(too_many)
{
	for (unsigned char mac[MAC_LENGTH] = {0}; mac[0] < 100; mac[0]++)
		holders_note(holders, NEIGHBOUR_ANNOUNCES, mac, 0);
	ck_assert_uint_eq(holders->count, HOLDERS_MAX);
	ck_assert(!gives_way_after(3000, NULL, false, true));
	ck_assert_uint_eq(holders->count, 0);
}

static void
expect(bool is_here, const char *kind, const char *text)
{
	json_t *findings = json_array();

	holder_findings_add(findings, &monitor, &settings, is_here);
	ck_assert_uint_eq(json_array_size(findings), kind != NULL);
	if (kind) {
		ck_assert(member_is(json_array_get(findings, 0), "kind", kind));
		ck_assert_ptr_nonnull(
		    strstr(member_string(json_array_get(findings, 0), "text"), text));
	}
	json_decref(findings);
}

TEST(reported)
{
	holders_note(holders, NEIGHBOUR_ANSWERS, low, 0);
	peer_announces(low);
	expect(false, NULL, NULL);
	expect(true, "two-holders",
	    "10.0.0.101 (02:01:00:00:00:00) has the virtual IP 10.0.0.200");
	holders_note(holders, NEIGHBOUR_ANSWERS, high, 0);
	expect(false, "foreign-holder", "a machine (02:03:");
	/*
	 * The holder is first identified as the peer's second interface, and then as a
	 * machine that answers for every address.
	 */
	holders_identify(holders, high, settings.peers.at);
	expect(false, NULL, NULL);
	holders_identify(holders, high, NULL);
	holders_pass(holders, 200);
	expect(false, "unheard-holder", "10.0.0.101");
	settings.peers.count = 0;
	expect(false, "unlisted-holder", "10.0.0.101");
}

TEST(wrong_checksums_are_named_once)
{
	json_auto_t *findings = json_array();

	holders_note(holders, NEIGHBOUR_ANSWERS, low, 0);
	peer_announces(low);
	monitor.garbling_peer = settings.peers.at[0];
	monitor.garbled_until = clock_now() + 60000;
	holder_findings_add_checksums(findings, &monitor);
	ck_assert_msg(!json_array_size(findings), "good advertisements arrive too");
	holders_pass(holders, 200);
	expect(false, NULL, NULL);
	holder_findings_add_checksums(findings, &monitor);
	ck_assert_uint_eq(findings_count(findings, "unheard-holder"), 1);
	monitor.garbled_until = 0;
	expect(false, "unheard-holder", "receives no VRRP");
}

TEST(only_the_silent_one_of_two_holders_is_blamed)
{
	json_auto_t *findings = json_array();

	address_parse("10.0.0.102", &settings.peers.at[settings.peers.count++]);
	holders_note(holders, NEIGHBOUR_ANSWERS, low, 0);
	holders_note(holders, NEIGHBOUR_ANSWERS, high, 0);
	holders_identify(holders, low, &settings.peers.at[0]);
	holders_identify(holders, high, &settings.peers.at[1]);
	holder_findings_add(findings, &monitor, &settings, false);
	ck_assert_uint_eq(json_array_size(findings), 2);
	peer_announces(low);
	expect(false, "two-holders", "10.0.0.102");
	holders_note(holders, NEIGHBOUR_ANNOUNCES, high, 0);
	holder_findings_add(findings, &monitor, &settings, false);
	ck_assert_uint_eq(json_array_size(findings), 4);
}

/* In each round but the first, the other machine lacks one trait of an active node. */
TEST_EACH(an_address_is_stray_only_beside_an_active_node, 4)
{
	static struct local_addresses own = {
	    .at = {{.interface = "eth1"}, {.interface = "lo"}, {.interface = "eth2"}},
	    .count = 3};
	json_auto_t *findings = json_array();

	prefix_parse("10.0.0.102/24", &own.at[0].prefix);
	prefix_parse("10.0.0.200/32", &own.at[1].prefix);
	prefix_parse("10.0.0.200/25", &own.at[2].prefix);
	holders_note(holders, NEIGHBOUR_ANSWERS, low, _i == 1);
	if (_i != 2)
		holders_note(holders, NEIGHBOUR_ANNOUNCES, low, 0);
	if (_i != 3)
		holders_identify(holders, low, settings.peers.at);
	holder_findings_add_strays(findings, &monitor, &own, false);
	ck_assert_uint_eq(json_array_size(findings), _i == 0);
	if (_i != 0)
		return;
	ck_assert_str_eq(member_string(json_array_get(findings, 0), "remedy"),
	    "run \"ip address del 10.0.0.200/25 dev eth2\"");
	/* The manual setup's keepalived would add the address again. */
	holder_findings_add_strays(findings, &monitor, &own, true);
	ck_assert_ptr_nonnull(
	    strstr(member_string(json_array_get(findings, 1), "remedy"),
		"systemctl mask haproxy keepalived"));
}

/* Otherwise two nodes that have long been active would both resign when they meet. */
TEST(the_wait_begins_when_the_rival_appears)
{
	for (int second = 0; second < 60; second++)
		ck_assert(!gives_way_after(1000, NULL, true, true));
	ck_assert_int_eq(contest(low, true), 5000);
}

TEST_EACH(a_holder_that_resigns_does_not_delay_the_takeover, 2)
{
	bool resigns = _i;

	peer_announces(low);
	holders_note_advert(holders, resigns ? 0 : 180, 70, 6);
	ck_assert_int_eq(gives_way_after(280, low, false, true), !resigns);
}

TEST(a_rival_stays_one_when_a_third_node_resigns)
{
	peer_announces(low);
	ck_assert(gives_way_after(280, low, false, true));
	holders_note_advert(holders, 0, 70, 6);
	ck_assert(gives_way_after(50, low, false, true));
}

/* Only a watcher asks for an address that its own machine has. */
TEST(a_foreign_machine_is_no_rival)
{
	holders_pass(holders, 5000);
	holders_note(holders, NEIGHBOUR_ANNOUNCES, low, 0);
	ck_assert(!gives_way_after(50, low, false, true));
	holders_note(holders, NEIGHBOUR_ASKS, low, 0);
	ck_assert(gives_way_after(50, low, false, true));
}

static int
count_queries_in_a_second(void)
{
	int queries = 0;

	for (int passed = 0; passed < 1000; passed += 50) {
		holders_pass(holders, 50);
		queries += holders_question_is_due(holders, true);
	}
	return queries;
}

TEST(only_a_rival_causes_extra_queries)
{
	ck_assert_int_eq(count_queries_in_a_second(), 0);
	peer_announces(low);
	ck_assert_int_eq(count_queries_in_a_second(), 1000 / HOLDERS_ASK_MS);
}

TEST(a_node_keeps_giving_way_when_its_keepalived_restarts)
{
	peer_announces(low);
	ck_assert(gives_way_after(280, low, false, true));
	holders_begin(holders, 70);
	ck_assert(gives_way_after(50, low, false, true));
}
