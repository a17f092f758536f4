/*
 * What tests/model leaves out: every pair of priorities, times below a second, nodes
 * that are no proxies, keepalived's file, and the report of repeated losses.
 */
#include "failover/vrrp_priority.h"

#include "base/member.h"
#include "parsed.h"
#include "scratch.h"
#include "test_clock.h"
#include "failover/impairment.h"

#define OFFSET_FILE "run/keepalived-cmonha-ui/priority"
#define STEP_MS     100

/* This node is cc2, with priority 140 between 180 and 100. */
enum { NOBODY = 0, FIRST = 1 << 0, THIRD = 1 << 2, BOTH = FIRST | THIRD };

static struct vrrp_priority setter;
static struct priority_facts facts;
static struct heartbeats heartbeats;
static bool has_answered[NODES_MAX];

/* Returns the priority after this time, in which these peers have sent heartbeats. */
static int
after(int milliseconds, unsigned heard)
{
	for (; milliseconds > 0; milliseconds -= STEP_MS) {
		stickiness_pass(
		    &setter.stickiness, setter.peers, setter.count, STEP_MS);
		for (size_t i = 0; i < parsed_cluster->node_count; i++)
			if (heard >> i & 1)
				vrrp_priority_note_contact(
				    &setter, &parsed_cluster->nodes[i].address);
		vrrp_priority_run(&setter, &facts, scratch);
	}
	return setter.stickiness.priority;
}

static void
advertise(int node, int priority)
{
	vrrp_priority_note_advert(&setter, &parsed_cluster->nodes[node].address,
	    priority, facts.state == VRRP_MASTER);
}

static void
stall(void)
{
	stickiness_pass(&setter.stickiness, setter.peers, setter.count, 5000);
}

static void
begin(void)
{
	ck_assert_int_eq(parsed_from(VIP NODES), 0);
	setter = (struct vrrp_priority){0};
	heartbeats = (struct heartbeats){0};
	memset(has_answered, 0, sizeof(has_answered));
	facts = (struct priority_facts){.cluster = parsed_cluster,
	    .self = &parsed_cluster->nodes[1],
	    .heartbeats = &heartbeats,
	    .has_answered = has_answered,
	    .state = VRRP_MASTER};
	stickiness_begin(&setter.stickiness, 350);
	ck_assert_int_eq(after(5000, NOBODY), 140);
	ck_assert_int_eq(after(1000, BOTH), 140);
	scratch_expect(OFFSET_FILE, "0\n");
}

static int
beside_absent_peer(int own, int other, bool is_active)
{
	struct stickiness self = {
	    .configured = (uint8_t)own, .last_peer_priority = (uint8_t)other};
	const struct stickiness_peer peer = {
	    .configured = (uint8_t)other, .rival_ms = 1};

	stickiness_judge(&self, &peer, 1, is_active);
	return self.priority;
}

TEST_CASE(stickiness)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST(every_pair_of_priorities)
{
	for (int a = 1; a <= 254; a++)
		for (int b = 1; b <= 254; b++) {
			int standby = beside_absent_peer(a, b, false);
			int active = beside_absent_peer(a, b, true);
			int other = beside_absent_peer(b, a, false);

			if (active <= other || active > 254 ||
			    (a > b) != (standby > other) ||
			    a - standby > (a < STICKINESS_CEILING ? 0 : 4))
				ck_abort_msg("priorities %d and %d", a, b);
		}
	advertise(0, 254);
	ck_assert_int_eq(after(2000, THIRD), 254);
}

TEST(an_absent_standby_is_outranked_until_it_has_settled)
{
	ck_assert_int_eq(after(1400, THIRD), 140);
	ck_assert_int_eq(stickiness_next_change(setter.peers, setter.count), 100);
	ck_assert_int_eq(after(100, THIRD), 181);
	scratch_expect(OFFSET_FILE, "41\n");
	ck_assert_int_eq(stickiness_next_change(setter.peers, setter.count), 1500);
	ck_assert_int_eq(after(60000, THIRD), 181);
	ck_assert_int_eq(after(2500, BOTH), 181);
	ck_assert_int_eq(after(500, BOTH), 140);
	ck_assert_int_eq(after(5000, FIRST), 140);
}

TEST(a_hung_master_is_outranked_until_it_resigns)
{
	advertise(2, 200);
	heartbeats.at[2].flags = FLAG_ACTIVE;
	ck_assert_int_eq(after(1400, BOTH), 140);
	ck_assert_int_eq(after(9000, BOTH), 201);
	advertise(2, 0);
	ck_assert_int_eq(after(100, BOTH), 140);
}

/* The standby becomes master on waking, and hears the holder only later. */
TEST(a_node_that_has_stalled_raises_nothing)
{
	facts.state = VRRP_BACKUP;
	advertise(2, 139);
	ck_assert_int_gt(setter.stickiness.hold_down_ms, 0);
	advertise(2, 141);
	stall();
	facts.state = VRRP_MASTER;
	ck_assert_int_eq(after(2600, FIRST), 140);
	ck_assert_int_eq(after(100, FIRST), 142);
}

TEST(neither_does_one_that_is_cut_off)
{
	after(900, THIRD);
	ck_assert_int_eq(after(1000, NOBODY), 181);
	ck_assert_int_eq(after(9000, NOBODY), 140);
	ck_assert_int_eq(after(2500, THIRD), 140);
	ck_assert_int_eq(after(500, THIRD), 181);
}

TEST(nor_one_in_a_minority)
{
	ck_assert_int_eq(
	    parsed_from(VIP NODES
		"[node cc4]\naddress = 10.0.0.104\n[node cc5]\naddress = 10.0.0.105\n"),
	    0);
	after(5000, ~0U);
	ck_assert_int_eq(after(9000, THIRD), facts.self->priority);
	after(5000, ~0U);
	ck_assert_int_eq(after(2000, THIRD | THIRD << 1), 181);
}

TEST(the_last_two_nodes)
{
	after(5000, THIRD);
	ck_assert_int_eq(after(5000, NOBODY), 183);
	after(5000, FIRST);
	ck_assert_int_eq(after(5000, NOBODY), 181);
	advertise(0, 180);
	ck_assert_int_eq(after(100, FIRST), 183);
}

TEST(a_controller_shows_who_is_cut_off)
{
	parsed_cluster->nodes[2].roles = NODE_CONTROLLER;
	has_answered[0] = has_answered[2] = true;
	ck_assert_int_eq(after(5000, NOBODY), 181);
	after(5000, FIRST);
	has_answered[2] = false;
	ck_assert_int_eq(after(5000, NOBODY), 140);
}

TEST(the_file_does_not_change_during_an_election)
{
	facts.awaits_election = true;
	after(2000, THIRD);
	facts.state = VRRP_BACKUP;
	after(100, THIRD);
	scratch_expect(OFFSET_FILE, "41\n");
	facts.awaits_election = false;
	after(100, THIRD);
	scratch_expect(OFFSET_FILE, "0\n");
}

TEST_EACH(another_cluster_file_ends_it, 3)
{
	after(2000, THIRD);
	if (_i == 0)
		parsed_cluster->preempt = true;
	else if (_i == 1)
		facts.self = NULL;
	else
		address_parse("10.0.0.104", &parsed_cluster->nodes[0].address);
	after(100, THIRD);
	scratch_expect(OFFSET_FILE, "0\n");
}

enum { TAKEN, RESIGNED, STALLED, NOBODY_WAS_AWAY, SELDOM, ENDINGS };

TEST_EACH(repeated_losses_are_reported, ENDINGS)
{
	json_auto_t *findings = json_array();

	for (int i = 0; i < LOSSES_REPORTED; i++) {
		ck_assert_uint_eq(json_array_size(findings), 0);
		test_clock_jump(_i == SELDOM ? LOSSES_MINUTES * 31000 : 1000);
		facts.state = VRRP_MASTER;
		after(5000, _i == NOBODY_WAS_AWAY ? BOTH : THIRD);
		if (_i == STALLED)
			stall();
		advertise(0, 254);
		after(100, BOTH);
		facts.state = _i == RESIGNED ? VRRP_FAULT : VRRP_BACKUP;
		after(5000, BOTH);
		vrrp_priority_add_finding(&setter, findings);
	}
	ck_assert_uint_eq(json_array_size(findings), _i == TAKEN);
	if (_i == TAKEN)
		ck_assert_ptr_nonnull(
		    strstr(member_string(json_array_get(findings, 0), "text"),
			"by 10.0.0.101"));
}

TEST(an_absent_peer_stays_a_rival_in_another_place)
{
	const struct node first = parsed_cluster->nodes[0];

	ck_assert_int_gt(after(4000, THIRD), 180);
	parsed_cluster->nodes[0] = parsed_cluster->nodes[2];
	parsed_cluster->nodes[2] = first;
	ck_assert_int_gt(after(4000, FIRST), 180);
}
