/* Which heartbeats count, and when the peers' probes accuse this node. */
#include "watch/heartbeat.h"

#include "parsed.h"
#include "unit.h"

#define OLD_LENGTH 150 /* that of version 0.9.0 */

static struct heartbeats heard;

static void
tick(void)
{
	heartbeats_tick(&heard, parsed_cluster, parsed_cluster->nodes);
}

static void
begin(void)
{
	parsed_begin();
	ck_assert_int_eq(parsed_from(VIP NODES), 0);
	memset(&heard, 0, sizeof(heard));
	tick();
}

/*
 * Delivers a heartbeat that says what the peer has found at this node's ports, and
 * whether its own ports are reached.
 */
static bool
hear(uint8_t sender, uint8_t passed, uint8_t failed, uint8_t reached)
{
	struct heartbeat beat = heartbeats_make_own(&heard);

	beat.sender = sender;
	beat.passed[0] = passed;
	beat.failed[0] = failed;
	beat.reached = reached;
	return heartbeats_note(&heard, &beat, sizeof(beat), HEARTBEAT_BY_IP);
}

START_TEST(only_peers_with_the_same_settings_count)
{
	struct heartbeat beat = heartbeats_make_own(&heard);

	ck_assert(!hear(0, 0, 0, 0));
	ck_assert(!hear(3, 0, 0, 0));
	ck_assert(!hear(UINT8_MAX, 0, 0, 0));
	beat.sender = 1;
	ck_assert(!heartbeats_note(&heard, &beat, OLD_LENGTH - 1, HEARTBEAT_BY_IP));
	ck_assert(heartbeats_note(&heard, &beat, sizeof(beat), HEARTBEAT_BY_IP));
	parsed_cluster->settings[0]++;
	tick();
	ck_assert_int_eq(heard.life[1], 0);
	ck_assert(!heartbeats_note(&heard, &beat, sizeof(beat), HEARTBEAT_BY_IP));
}
END_TEST

START_TEST(an_accusation_expires)
{
	hear(1, ENTRY_FORWARD, ENTRY_REDIRECTED, ENTRY_REDIRECTED);
	for (int second = 0; second < HEARTBEAT_LIFE; second++, tick())
		ck_assert(heartbeats_show_unreachable(&heard));
	ck_assert(!heartbeats_show_unreachable(&heard));
}
END_TEST

START_TEST(one_peer_that_gets_through_is_enough)
{
	hear(1, 0, ENTRY_FORWARD, ENTRY_FORWARD);
	hear(2, ENTRY_FORWARD, 0, ENTRY_FORWARD);
	ck_assert(!heartbeats_show_unreachable(&heard));
	ck_assert_int_eq(heartbeats_make_own(&heard).reached, ENTRY_FORWARD);
}
END_TEST

START_TEST(a_port_that_is_closed_everywhere_accuses_nobody)
{
	hear(1, ENTRY_FORWARD, ENTRY_REDIRECTED, ENTRY_FORWARD);
	hear(2, ENTRY_FORWARD, ENTRY_REDIRECTED, ENTRY_FORWARD);
	ck_assert(!heartbeats_show_unreachable(&heard));
}
END_TEST

START_TEST(broadcasts_are_only_a_fallback)
{
	struct heartbeat beat = heartbeats_make_own(&heard);

	parsed_cluster->nodes[2].roles = NODE_CONTROLLER;
	beat.sender = beat.hears_all = 1;
	heartbeats_note(&heard, &beat, sizeof(beat), HEARTBEAT_BY_IP);
	for (int second = 1; second <= HEARTBEAT_LIFE; second++) {
		heartbeats_note(&heard, &beat, sizeof(beat), HEARTBEAT_BY_LINK);
		tick();
		ck_assert_int_eq(
		    heartbeats_need_broadcast(&heard), second == HEARTBEAT_LIFE);
	}
	/* The answer to a peer that needs broadcasts asks for none in turn. */
	ck_assert(heartbeats_note(&heard, &beat, OLD_LENGTH, HEARTBEAT_BY_IP));
	tick();
	ck_assert(heartbeats_need_broadcast(&heard));
	ck_assert(heartbeats_make_own(&heard).hears_all);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("heartbeat");
	TCase *cases = tcase_create("heartbeat");

	tcase_add_checked_fixture(cases, begin, parsed_end);
	tcase_add_test(cases, only_peers_with_the_same_settings_count);
	tcase_add_test(cases, an_accusation_expires);
	tcase_add_test(cases, one_peer_that_gets_through_is_enough);
	tcase_add_test(cases, a_port_that_is_closed_everywhere_accuses_nobody);
	tcase_add_test(cases, broadcasts_are_only_a_fallback);
	suite_add_tcase(suite, cases);
	return suite;
}
