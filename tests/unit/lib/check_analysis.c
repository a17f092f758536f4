/* Which events make one incident, what each node did, and the availability. */
#include "events.h"
#include "history/analysis.h"
#include "history/availability.h"

#define NOW 10000000
#define DAY INT64_C(86400) /* seconds */

static struct cluster cluster;

/* Sets up three nodes, of which cc1 leads and has the virtual IP from second 100 on. */
static void
install(void)
{
	static const char *const names[] = {"cc1", "cc2", "cc3"};

	begin();
	cluster.node_count = 0;
	FOR_EACH_OF (name, names) {
		snprintf(
		    cluster.nodes[cluster.node_count++].name, NAME_LENGTH, "%s", *name);
		add(90, *name, "started", *name, "");
		add(95, *name, "leader", "cc1", "");
	}
	add(100, "cc1", "address-taken", "cc1", "");
}

static json_t *
make(void)
{
	AUTO(timeline) timeline = merge();

	return analysis_make(&timeline, &cluster, 0, NOW, SIZE_MAX);
}

/* Checks the incidents. `wanted` has a line for each: its second, wait and sentence. */
static void
expect_during(int64_t unserved_since, const char *wanted)
{
	json_auto_t *analysis = make();
	const struct time_range range = {
	    .analysis = analysis, .until = NOW, .cause = "No leader."};
	json_auto_t *incidents = NULL;
	AUTO(text) lines = {0};

	member_set_integer(analysis, "unserved_since_ms", unserved_since);
	incidents = availability_list_incidents(&range, SIZE_MAX);
	FOR_EACH_ITEM (incident, incidents) {
		text_addf(
		    &lines, "%lld [", member_integer(incident, "began_ms") / 1000);
		availability_add_wait(&lines, incident);
		text_addf(&lines, "] %s\n", member_string(incident, "text"));
	}
	ck_assert_str_eq(text_string(&lines), wanted);
}

static void
expect(const char *wanted)
{
	expect_during(0, wanted);
}

/* Checks the times of a node's state, which `wanted` gives in seconds. */
static void
expect_state(const char *path, const char *wanted)
{
	json_auto_t *analysis = make();
	AUTO(text) times = {0};

	FOR_EACH_ITEM (time, member(member(analysis, "nodes"), path))
		text_addf(&times, "%s%lld", times.length ? " " : "",
		    json_integer_value(time) / 1000);
	ck_assert_str_eq(text_string(&times), wanted);
}

static void
expect_total(int64_t since, int64_t unserved_since, const char *wanted)
{
	json_auto_t *analysis = make();
	json_auto_t *total = NULL;
	AUTO(text) words = {0};

	member_set_integer(analysis, "unserved_since_ms", unserved_since);
	total = availability_make(
	    &(struct time_range){.analysis = analysis, .since = since, .until = NOW});
	availability_add_percent(&words, total);
	text_addf(&words, ", ");
	availability_add_outages(&words, total);
	text_addf(
	    &words, "; %lld s unknown", member_integer(total, "unknown_ms") / 1000);
	ck_assert_str_eq(words.data, wanted);
}

/* Adds the event as both cc2 and cc3 see it. */
static void
both_see(int second, const char *kind, const char *node)
{
	add(second, "cc2", kind, node, "");
	add(second, "cc3", kind, node, "");
}

static void
lose_cc1(int second)
{
	both_see(second, "node-lost", "cc1");
	add(second + 2, "cc2", "address-taken", "cc2", "");
	both_see(second + 3, "leader", NULL);
	both_see(second + 6, "leader", "cc2");
	add(second + 6, "cc2", "outage", NULL,
	    "'duration_ms':6000,'causes':['no-leader']");
}

static void
boot(int second, const char *node, const char *witness)
{
	add(second, node, "started", node, "");
	add(second, witness, "node-back", node, "");
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, install, end);
}

TEST(an_installation_is_none)
{
	add(90, "cc4", "apply", "cc4", "'generation':1");
	add(96, "cc1", "node-lost", "cc4", "");
	boot(98, "cc4", "cc1");
	add(99, "cc4", "leader", "cc1", "");
	add(500, "cc2", "apply", "cc2", "'generation':2");
	expect("");
	expect_total(0, 0, "100 %, no outage; 0 s unknown");
	expect_total(40000, 0, "100 %, no outage; 60 s unknown");
}

TEST(a_shutdown_gives_the_address_up_first)
{
	add(999, "cc1", "address-released", "cc1", "");
	lose_cc1(1000);
	boot(1005, "cc1", "cc2");
	expect(
	    "999 [6 s] cc1 (leader, virtual IP) was shut down; leader cc1 -> cc2; virtual IP cc1 -> cc2\n");
}

TEST(a_node_that_keeps_the_address_is_not_lost)
{
	both_see(1000, "node-lost", "cc1");
	both_see(1008, "node-back", "cc1");
	add(1008, "cc2", "outage", NULL, "'duration_ms':8000,'causes':['no-leader']");
	expect(
	    "1000 [8 s] the health check of cc1 (leader, virtual IP) did not answer\n");
}

TEST(a_standby_that_returns_without_a_boot_is_lost_only_if_it_has_missed_the_others)
{
	for (int second = 1000; second <= 2000; second += 1000) {
		add(second, "cc1", "node-lost", "cc3", "");
		add(second, "cc2", "node-lost", "cc3", "");
		add(second + 8, "cc1", "node-back", "cc3", "");
		add(second + 8, "cc2", "node-back", "cc3", "");
	}
	add(2000, "cc3", "node-lost", "cc1", "");
	add(2008, "cc3", "node-back", "cc1", "");
	expect(
	    "1000 [none] the health check of cc3 did not answer\n2000 [none] cc3 was lost\n");
}

TEST(a_short_list_drops_the_rows_without_downtime_first)
{
	json_auto_t *analysis = NULL, *incidents = NULL;
	AUTO(timeline) timeline = {0};

	add(1000, "cc2", "outage", NULL, "'duration_ms':8000,'causes':['no-server']");
	for (int second = 2000; second < 2500; second += 100) {
		add(second, "cc3", "drain", "cc3",
		    "'author':'ann','duration_ms':60000");
		add(second + 5, "cc3", "undrain", "cc3", "'author':'ann'");
	}
	timeline = merge();
	analysis = analysis_make(&timeline, &cluster, 0, NOW, 2);
	incidents = availability_list_incidents(
	    &(struct time_range){.analysis = analysis, .until = NOW}, 2);
	ck_assert_uint_eq(json_array_size(incidents), 2);
	ck_assert_int_eq(
	    member_integer(json_array_get(incidents, 0), "waited_ms"), 8000);
	ck_assert_int_eq(
	    member_integer(json_array_get(incidents, 1), "began_ms"), 2400000);
}

TEST(a_night)
{
	lose_cc1(1000);
	both_see(1100, "leader", NULL);
	both_see(1144, "leader", "cc3");
	add(1144, "cc2", "outage", NULL, "'duration_ms':44000,'causes':['no-leader']");
	boot(1283, "cc1", "cc2");
	add(2013, "cc2", "outage", NULL, "'duration_ms':13000,'causes':['no-server']");
	expect(
	    "1000 [6 s] cc1 (leader, virtual IP) was lost; leader cc1 -> cc2; "
	    "virtual IP cc1 -> cc2; fully recovered after 4 min 43 s\n"
	    "1100 [44 s] cc2 stopped leading, while cc1 was down; leader cc2 -> cc3; "
	    "fully recovered after 3 min 3 s\n"
	    "2000 [13 s] no web UI answered\n");
	expect_state("cc1.led", "95 1000");
	expect_state("cc1.held", "100 1000");
	expect_state("cc1.away", "1000 1283");
	expect_state("cc2.held", "1002");
	expect_state("cc3.led", "1144");
	expect_total(0, 0,
	    "99.36 %, 3 outages, 1 min 3 s in all, the longest 44 s; 0 s unknown");
	expect_total(1140000, 0,
	    "99.80 %, 2 outages, 17 s in all, the longest 13 s; 0 s unknown");
}

TEST(a_drain_and_its_reboot_are_one)
{
	add(1000, "cc1", "drain", "cc1",
	    "'duration_ms':1800000,'author':'root','reason':'kernel'");
	add(1001, "cc1", "address-released", "cc1", "");
	add(1001, "cc2", "address-taken", "cc2", "");
	both_see(1120, "leader", NULL);
	both_see(1121, "node-lost", "cc1");
	both_see(1125, "leader", "cc3");
	add(1125, "cc2", "outage", NULL, "'duration_ms':5000");
	boot(1200, "cc1", "cc2");
	add(1300, "cc1", "undrain", "cc1", "");
	expect(
	    "1000 [5 s (planned)] cc1 was drained by root (kernel); then cc1 was down; "
	    "leader cc1 -> cc3; virtual IP cc1 -> cc2; downtime from "
	    "1970-01-01 00:18:40 UTC; fully recovered after 5 min\n");
	expect_state("cc1.drained", "1000 1300");
	expect_total(0, 0, "99.949 %, 1 outage of 5 s; 5 s planned; 0 s unknown");
}

TEST_EACH(a_drain_does_not_excuse_another_node, 2)
{
	add(1000, "cc3", "drain", "cc3", "'duration_ms':600000,'author':'root'");
	lose_cc1(1000 + (_i ? 5 : 100));
	{
		json_auto_t *analysis = make();

		ck_assert_uint_eq(json_array_size(member(analysis, "outages")), 2);
		ck_assert_uint_eq(json_array_size(member(analysis, "planned")), 0);
	}
	expect_state("cc3.drained", "1000 1600");
}

TEST(a_drain_does_not_excuse_what_merely_follows_it)
{
	json_auto_t *analysis = NULL;

	add(1000, "cc3", "drain", "cc3", "'duration_ms':60000,'author':'root'");
	add(1020, "cc2", "outage", NULL, "'duration_ms':17000,'causes':['no-server']");
	add(2000, "cc1", "drain", "cc1", "'duration_ms':60000,'author':'root'");
	add(2001, "cc2", "address-taken", "cc2", "");
	add(2005, "cc2", "apply", "cc2", "'author':'root','generation':2");
	add(2020, "cc2", "outage", NULL, "'duration_ms':15000");
	analysis = make();
	ck_assert_uint_eq(json_array_size(member(analysis, "outages")), 4);
	ck_assert_uint_eq(json_array_size(member(analysis, "planned")), 0);
}

TEST(a_node_that_is_cut_off_is_not_believed)
{
	add(1000, "cc3", "node-lost", "cc1", "");
	add(1000, "cc3", "node-lost", "cc2", "");
	add(1001, "cc1", "node-lost", "cc3",
	    "'served_since_ms':100000,'served_until_ms':1004000");
	add(1001, "cc2", "node-lost", "cc3", "");
	add(1003, "cc3", "leader", NULL, "");
	add(1003, "cc3", "address-taken", "cc3", "");
	add(1060, "cc1", "node-back", "cc3",
	    "'served_since_ms':100000,'served_until_ms':1060000");
	add(1060, "cc3", "leader", "cc1", "");
	add(1060, "cc3", "outage", NULL, "'duration_ms':60000");
	add(1061, "cc3", "address-released", "cc3", "");
	expect("1001 [none] cc3 was lost; fully recovered after 59 s\n");
	expect_state("cc1.away", "");
	expect_state("cc1.led", "95");
	expect_state("cc1.held", "100");
}

TEST_EACH(all_nodes_were_down, 2)
{
	if (_i)
		add(1000, "cc1", "address-released", "cc1", "");
	add(4000, "cc2", "started", "cc2", "'served_until_ms':1000000");
	add(4001, "cc1", "started", "cc1", "'served_until_ms':1000000");
	add(4002, "cc2", "node-lost", "cc3", "");
	add(4004, "cc2", "address-taken", "cc2", "");
	add(4008, "cc2", "leader", "cc2", "");
	add(4008, "cc2", "outage", NULL, "'duration_ms':3008000,'causes':['down']");
	boot(4100, "cc3", "cc2");
	expect("1000 [50 min] nodes were down; then cc3 was lost; leader cc1 -> cc2; "
	       "virtual IP cc1 -> cc2; fully recovered after 51 min\n");
	expect_state("cc1.away", "1000 4001");
	expect_state("cc1.held", "100 1000");
	expect_total(0, 0, "69.6 %, 1 outage of 50 min; 0 s unknown");
}

TEST(outages_in_quick_succession_stay_apart)
{
	for (int second = 1000; second <= 1007; second += 7) {
		both_see(second, "leader", NULL);
		both_see(second + 5, "leader", "cc1");
		add(second + 5, "cc1", "outage", NULL, "'duration_ms':5000");
	}
	expect("1000 [5 s] cc1 stopped leading; leader cc1 again\n"
	       "1007 [5 s] cc1 stopped leading; leader cc1 again\n");
}

TEST(a_node_that_is_back_has_caused_nothing)
{
	add(993, "cc2", "node-lost", "cc3", "");
	add(995, "cc2", "node-back", "cc3", "");
	lose_cc1(999);
	expect(
	    "993 [none] the health check of cc3 did not answer\n999 [6 s] cc1 (leader, virtual IP) was lost; leader cc1 -> cc2; virtual IP cc1 -> cc2; still degraded\n");
}

TEST(a_node_that_was_removed_is_not_waited_for)
{
	add(1000, "cc1", "node-lost", "cc3", "");
	expect("1000 [none] cc3 was lost; still degraded\n");
	add(1600, "cc1", "apply", "cc1", "");
	expect("1000 [none] cc3 was lost; still degraded\n");
	cluster.node_count = 2;
	expect("1000 [none] cc3 was lost; fully recovered after 10 min\n");
}

TEST(the_outage_that_lasts_counts)
{
	expect_during(NOW - 99000, "9901 [1 min 39 s so far] No leader.\n");
	expect_total(0, NOW - 99000, "99.00 %, 1 outage of 1 min 39 s; 0 s unknown");
	both_see(9902, "node-lost", "cc1");
	expect_during(NOW - 99000,
	    "9902 [1 min 39 s so far] cc1 (leader, virtual IP) was lost; still degraded\n");
}

TEST(without_records_nothing_is_known)
{
	json_array_clear(events);
	add(50, "cc1", "apply", "cc1", "");
	expect_total(1000, 0, "unknown, no outage; 9999 s unknown");
}

/* Whatever the nodes report, the incidents have every outage once. */
TEST_EACH(any_events, 20)
{
	static const char *const kinds[] = {"started", "leader", "node-lost",
	    "node-back", "address-taken", "address-released", "outage", "drain",
	    "undrain", "apply", "new"};
	static const char *const names[] = {"cc1", "cc2", "cc3", "cc4", NULL};
	unsigned seed = (unsigned)_i;
	json_auto_t *analysis = NULL;
	json_int_t waited = 0, recorded = 0;

	for (int i = 0; i < 300; i++) {
		AUTO_FREE char *more =
		    format_string("'duration_ms':%d,'served_until_ms':%d",
			rand_r(&seed) % 20000, rand_r(&seed) % 2000000);

		add(1 + rand_r(&seed) % 2000, names[rand_r(&seed) % 4],
		    kinds[rand_r(&seed) % COUNT_OF(kinds)], names[rand_r(&seed) % 5],
		    more);
	}
	analysis = make();
	FOR_EACH_ITEM (incident, member(analysis, "incidents"))
		waited += member_integer(incident, "waited_ms");
	{
		AUTO(timeline) timeline = merge();

		FOR_EACH_IN (event, &timeline)
			recorded += event->kind == EVENT_OUTAGE ? event->duration : 0;
	}
	ck_assert_int_eq(waited, recorded);
}

TEST(the_outage_that_lasts_is_not_blamed_on_an_earlier_incident)
{
	add(1000, "cc1", "node-lost", "cc3", "");
	add(9899, "cc1", "outage", NULL, "'duration_ms':2000");
	expect_during(NOW - 99000,
	    "1000 [none] cc3 was lost; still degraded\n"
	    "9897 [2 s] nobody was served, while cc3 was down; still degraded\n"
	    "9901 [1 min 39 s so far] No leader.\n");
}

TEST(an_apply_causes_only_an_outage_that_follows_it)
{
	add(1000, "cc1", "apply", "cc1", "'author':'root','generation':2");
	add(1008, "cc2", "outage", NULL, "'duration_ms':8000");
	add(2005, "cc1", "apply", "cc1", "'author':'root','generation':3");
	add(2008, "cc2", "outage", NULL, "'duration_ms':8000");
	expect("1000 [8 s] cc1 applied generation 2, by root\n"
	       "2000 [8 s] nobody was served\n");
}

#define CC1_IS_LOST                                                                    \
	"1000 [6 s] cc1 (leader, virtual IP) was lost; leader cc1 -> cc2; virtual IP cc1 -> cc2; "

TEST(an_apply_does_not_excuse_the_loss_of_a_node)
{
	add(998, "cc3", "apply", "cc3", "");
	lose_cc1(1000);
	expect(CC1_IS_LOST "still degraded\n");
}

TEST(a_shutdown_is_one_incident)
{
	add(1000, "cc1", "address-released", "cc1", "");
	add(1001, "cc2", "address-taken", "cc2", "");
	both_see(1002, "node-lost", "cc1");
	expect(
	    "1000 [none] cc1 (leader, virtual IP) was shut down; virtual IP cc1 -> cc2; still degraded\n");
}

TEST(a_drain_that_has_ended_excuses_nothing)
{
	add(500, "cc1", "drain", "cc1", "'duration_ms':60000,'author':'root'");
	lose_cc1(1000);
	expect(
	    "500 [none (planned)] cc1 was drained by root; fully recovered after 1 min\n" CC1_IS_LOST
	    "still degraded\n");
}

TEST(nodes_that_are_lost_together_are_one_incident)
{
	add(1000, "cc1", "node-lost", "cc3", "");
	add(1002, "cc1", "node-lost", "cc4", "");
	expect("1000 [none] cc3 was lost; then cc4 was lost; still degraded\n");
}

TEST(a_loss_right_after_another_nodes_drain_is_its_own_incident)
{
	add(1000, "cc3", "drain", "cc3", "'author':'root'");
	add(1005, "cc1", "node-lost", "cc2", "");
	expect("1000 [none (planned)] cc3 was drained by root; still degraded\n"
	       "1005 [none] cc2 was lost; still degraded\n");
}

TEST(a_removal_does_not_excuse_an_outage)
{
	lose_cc1(1000);
	add(1600, "cc2", "removed", "cc1", "");
	expect(CC1_IS_LOST "fully recovered after 10 min\n");
}

TEST_EACH(a_removal_excuses_only_a_recent_loss, 2)
{
	bool is_recent = _i;

	add(1000, "cc1", "node-lost", "cc3", "");
	add(1000 + (is_recent ? 600 : 2 * DAY), "cc1", "removed", "cc3", "");
	expect(is_recent ? ""
			 : "1000 [none] cc3 was lost; fully recovered after 2 days\n");
}

TEST(each_outage_of_a_drain_is_listed)
{
	add(900, "cc1", "drain", "cc1", "'author':'root'");
	add(902, "cc2", "outage", NULL, "'duration_ms':2000");
	lose_cc1(1000);
	expect("900 [2 s (planned)] cc1 was drained by root; still degraded\n"
	       "1000 [6 s (planned)] cc1 was drained by root; then cc1 was down; "
	       "leader cc1 -> cc2; virtual IP cc1 -> cc2; still degraded\n");
}

TEST(a_failure_during_a_planned_reboot_is_not_planned)
{
	add(900, "cc3", "drain", "cc3", "'author':'root'");
	add(1000, "cc1", "node-lost", "cc3", "");
	add(1001, "cc1", "node-lost", "cc2", "");
	add(1031, "cc1", "outage", NULL, "'duration_ms':30000");
	expect(
	    "900 [none (planned)] cc3 was drained by root; still degraded\n"
	    "1000 [30 s] cc3 was drained by root; then cc2, cc3 were lost; still degraded\n");
}

TEST(each_incomplete_day_of_the_period_is_named_once)
{
	struct time_range range = {.since = DAY * 1000, .until = 4 * DAY * 1000};
	json_auto_t *analysis = NULL, *total = NULL,
		    *days = json_pack("[s]", "1970-01-02");
	AUTO(timeline) timeline = {0};

	add(1000, "cc1", "overflow", "cc1", "");
	add(DAY + 1000, "cc1", "overflow", "cc1", "");
	add(DAY + 2000, "cc2", "overflow", "cc2", "");
	add(2 * DAY, "cc1", "apply", "cc1", "");
	timeline = merge();
	analysis =
	    analysis_make(&timeline, &cluster, range.since, range.until, SIZE_MAX);
	range.analysis = analysis;
	total = availability_make(&range);
	ck_assert(json_equal(member(total, "overflowed_days"), days));
}

TEST(a_period_lists_only_the_incidents_that_reach_into_it)
{
	json_auto_t *analysis = NULL, *list = NULL;

	add(510, "cc2", "outage", NULL, "'duration_ms':10000");
	lose_cc1(1000);
	analysis = make();
	list = availability_list_incidents(
	    &(struct time_range){.analysis = analysis, .since = 1003000, .until = NOW},
	    SIZE_MAX);
	ck_assert_uint_eq(json_array_size(list), 1);
	ck_assert_int_eq(member_integer(json_array_get(list, 0), "began_ms"), 1000000);
}

/* cc1 is drained at second 900, and its reboot ends the service from 1000 to 1006. */
TEST_EACH(nothing_after_the_end_is_told, 4)
{
	static const struct {
		int second;
		const char *wait, *text;
		int planned;
	} ends[] = {
	    {950, "none (planned)", "cc1 was drained by root; still degraded", 0},
	    {1000, "none (planned)", "cc1 was drained by root; still degraded", 0},
	    {1004, "4 s so far",
		"cc1 was drained by root; then cc1 was down; virtual IP cc1 -> cc2; "
		"downtime from 1970-01-01 00:16:40 UTC; still degraded",
		4000},
	    {1200, "6 s (planned)",
		"cc1 was drained by root; then cc1 was down; leader cc1 -> cc2; virtual IP cc1 -> cc2; "
		"downtime from 1970-01-01 00:16:40 UTC; still degraded",
		6000},
	};
	struct time_range range = {.until = ends[_i].second * INT64_C(1000)};
	json_auto_t *analysis = NULL, *list = NULL, *total = NULL, *listed = NULL;
	AUTO(timeline) timeline = {0};
	AUTO(text) wait = {0};

	add(900, "cc1", "drain", "cc1", "'duration_ms':600000,'author':'root'");
	lose_cc1(1000);
	boot(1300, "cc1", "cc2");
	add(2013, "cc2", "outage", NULL, "'duration_ms':13000");
	timeline = merge();
	timeline.end = range.until;
	analysis = analysis_make(&timeline, &cluster, 0, range.until, SIZE_MAX);
	range.analysis = analysis;
	list = availability_list_incidents(&range, SIZE_MAX);
	total = availability_make(&range);
	listed = timeline_list(&timeline, 0);
	ck_assert_uint_eq(json_array_size(list), 1);
	availability_add_wait(&wait, json_array_get(list, 0));
	ck_assert_str_eq(wait.data, ends[_i].wait);
	ck_assert_str_eq(member_string(json_array_get(list, 0), "text"), ends[_i].text);
	ck_assert_int_eq(member_integer(total, "outage_ms"), ends[_i].planned);
	ck_assert_int_eq(member_integer(total, "planned_ms"), ends[_i].planned);
	ck_assert_int_lt(
	    member_integer(
		json_array_get(listed, json_array_size(listed) - 1), "time_ms"),
	    range.until);
}

/* Each day two new nodes see the loss of a third. Nobody records its removal. */
TEST(any_number_of_names_is_told)
{
	AUTO(text) wanted = {0};

	for (int day = 1; day <= 100; day++) {
		AUTO_FREE char *lost = format_string("a%d", day),
			       *second = format_string("b%d", day),
			       *third = format_string("c%d", day);

		add(day * DAY, lost, "started", lost, "");
		add(day * DAY + 100, second, "node-lost", lost, "");
		add(day * DAY + 100, third, "node-lost", lost, "");
		add(day * DAY + 106, second, "outage", NULL, "'duration_ms':6000");
		add(day * DAY + 160, third, "apply", third, "");
		text_addf(&wanted,
		    "%d [6 s] %s was lost; fully recovered after 1 min\n",
		    day * (int)DAY + 100, lost);
	}
	lose_cc1(101 * DAY);
	text_addf(&wanted,
	    "%d [6 s] cc1 (leader, virtual IP) was lost; leader cc1 -> cc2; virtual IP cc1 -> cc2; still degraded\n",
	    101 * (int)DAY);
	expect(wanted.data);
}

TEST(a_drain_interrupts_no_service_and_its_end_is_awaited)
{
	json_auto_t *analysis = NULL;

	add(9000, "cc2", "drain", "cc2", "'duration_ms':3600000,'author':'root'");
	add(9100, "cc3", "drain", "cc3", "'duration_ms':1800000,'author':'root'");
	analysis = make();
	ck_assert_int_eq(member_integer(analysis, "served_since_ms"), 100000);
	ck_assert_int_eq(member_integer(analysis, "due_ms"), 10900000);
}

TEST(a_lost_proxy_has_an_unknown_cost_unless_it_was_drained)
{
	both_see(200, "proxy-in", "cc3");
	both_see(300, "proxy-out", "cc3");
	both_see(400, "proxy-in", "cc3");
	add(500, "cc3", "drain", "cc3", "'author':'root'");
	both_see(501, "proxy-out", "cc3");
	expect(
	    "300 [unknown] cc3 stopped taking users; it is unknown how long the users of cc3 waited\n"
	    "500 [none (planned)] cc3 was drained by root; still degraded\n");
	expect_state("cc3.held", "200 300 400 501");
}
