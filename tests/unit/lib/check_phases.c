/* What the measured spans of three nodes mean together. Times are seconds. */
#include "events.h"
#include "history/analysis.h"
#include "history/availability.h"
#include "history/span.h"

#define NOW 1000
#define NEW "'measured':true"

static struct timeline timeline;

static void
tear_down(void)
{
	timeline_free(&timeline);
	timeline = (struct timeline){0};
	end();
}

/* A span that reaches the present is still open. */
static void
measure(const char *node, enum span_result result, int64_t from, int64_t to)
{
	const struct span span = {.begin = from * 1000,
	    .end = to * 1000,
	    .result = result,
	    .nodes = 3,
	    .causes = result == SPAN_DOWN ? OUTAGE_DOWN : 0};
	json_auto_t *record = span_to_json(&span, node);

	if (to == NOW)
		timeline_add_current(&timeline, record);
	else
		timeline_add_span(record, &timeline);
}

/* All nodes pass from second 100 on, except for these results from 200 to 220. */
static void
interrupt(enum span_result holder, enum span_result second, enum span_result third)
{
	const enum span_result results[] = {holder, second, third};
	const char *const names[] = {"cc1", "cc2", "cc3"};

	for (int i = 0; i < 3; i++) {
		measure(names[i], i ? SPAN_PASSED : SPAN_PASSED_LOCALLY, 100, 200);
		if (results[i])
			measure(names[i], results[i], 200, 220);
		measure(names[i], i ? SPAN_PASSED : SPAN_PASSED_LOCALLY, 220, NOW);
	}
}

static void
expect(int outage, int unknown, const char *incidents)
{
	static const struct cluster cluster = {
	    .node_count = 2, .nodes = {{.name = "cc1"}, {.name = "cc2"}}};
	struct time_range range = {.until = NOW * INT64_C(1000)};
	json_auto_t *analysis = NULL, *total = NULL, *list = NULL;
	AUTO(text) told = {0}, gaps = {0};

	FOR_EACH_ITEM (event, events)
		timeline_add(event, &timeline);
	merge_timeline(&timeline);
	analysis = analysis_make(&timeline, &cluster, 0, range.until, SIZE_MAX);
	range.analysis = analysis;
	total = availability_make(&range);
	list = availability_list_incidents(&range, SIZE_MAX);
	ck_assert_int_eq(member_integer(total, "outage_ms") / 1000, outage);
	ck_assert_int_eq(member_integer(total, "unknown_ms") / 1000, unknown);
	availability_add_gaps(&gaps, total);
	ck_assert_int_eq(gaps.length > 0, unknown > 0);
	FOR_EACH_ITEM (incident, list) {
		text_add_item(&told, member_string(incident, "cause"));
		if (json_is_null(member(incident, "waited_ms")))
			text_addf(&told, " (unknown)");
	}
	ck_assert_str_eq(text_string(&told), incidents);
	tear_down();
	begin();
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, begin, tear_down);
}

TEST(one_pass_from_outside_refutes_all_failures)
{
	interrupt(SPAN_FAILED, SPAN_ISOLATED, SPAN_PASSED);
	expect(0, 0, "");
}

TEST(barred_nodes_do_not_outvote_the_holder)
{
	interrupt(SPAN_PASSED_LOCALLY, SPAN_BARRED, SPAN_BARRED);
	expect(0, 0, "");
}

TEST(time_without_a_witness_is_unknown)
{
	interrupt(SPAN_NONE, SPAN_NONE, SPAN_NONE);
	add(201, "cc1", "started", "cc1", NEW);
	expect(0, 20, "");
	interrupt(SPAN_ISOLATED, SPAN_NONE, SPAN_NONE);
	expect(0, 20, "");
	measure("cc1", SPAN_PASSED, 100, 400);
	expect(0, 600, "");
}

TEST(nodes_that_were_down_are_an_outage)
{
	interrupt(SPAN_DOWN, SPAN_DOWN, SPAN_DOWN);
	expect(20, 0, "nodes were down");
	interrupt(SPAN_ISOLATED, SPAN_DOWN, SPAN_NONE);
	expect(20, 0, "nodes were down");
}

static void
install(void)
{
	add(110, "cc1", "leader", "cc1", NEW);
	add(110, "cc1", "address-taken", "cc1", NEW);
	add(110, "cc1", "proxy-in", "cc1", NEW);
}

/* Nobody is served from second 200 to 900. The nodes measure until `end`. */
static void
shut_down(int64_t end)
{
	const char *const names[] = {"cc1", "cc2", "cc3"};

	install();
	FOR_EACH_OF (name, names) {
		measure(*name, SPAN_PASSED, 100, 200);
		measure(*name, SPAN_FAILED, 200, end);
		measure(*name, SPAN_DOWN, end, 900);
		measure(*name, SPAN_PASSED, 900, NOW);
	}
}

TEST(a_shutdown_of_all_nodes_is_not_blamed_on_what_stops_first)
{
	static const struct {
		const char *kind, *node, *more, *cause;
	} events_on_the_way[] = {
	    {"leader", NULL, NEW, "cc1 stopped leading"},
	    {"leader", NULL, "'causes':['no-server']," NEW,
		"the web UI of cc1 (leader) did not answer"},
	    {"address-released", "cc1", NEW, "cc1 gave up the virtual IP"},
	    {"address-taken", "cc2", NEW, "cc1 gave up the virtual IP"},
	    {"proxy-out", "cc1", NEW, "cc1 stopped taking users"},
	    {"node-lost", "cc1", NEW, "cc1 (leader, virtual IP) was lost"},
	};

	FOR_EACH_OF (event, events_on_the_way)
		for (int is_long_before = 0; is_long_before <= 1; is_long_before++) {
			shut_down(is_long_before ? 260 : 210);
			add(201, "cc2", event->kind, event->node, event->more);
			add(201, "cc3", event->kind, event->node, event->more);
			expect(
			    700, 0, is_long_before ? event->cause : "nodes were down");
		}
}

TEST(a_node_that_stays_up_knows_the_cause)
{
	install();
	interrupt(SPAN_DOWN, SPAN_DOWN, SPAN_ISOLATED);
	add(201, "cc3", "node-lost", "cc1", NEW);
	expect(20, 0, "cc1 (leader, virtual IP) was lost");
}

/* The former holder answers for some seconds, and a reboot may come much later. */
TEST_EACH(a_drain_with_unknown_time_has_an_unknown_downtime, 4)
{
	const int drains[] = {192, 50, 150, 150};

	install();
	interrupt(SPAN_PASSED_LOCALLY, SPAN_UNREACHABLE, SPAN_UNREACHABLE);
	add(drains[_i], "cc1", "drain", "cc1", "'author':'root'");
	if (_i == 2)
		add(196, "cc1", "address-released", "cc1", NEW);
	expect(0, 20,
	    _i < 3 ? "cc1 was drained by root (unknown)" : "cc1 was drained by root");
}

TEST(an_outage_counts_while_it_lasts_but_an_installation_does_not)
{
	measure("cc1", SPAN_FAILED, 50, 100);
	measure("cc1", SPAN_PASSED, 100, 900);
	measure("cc1", SPAN_FAILED, 900, NOW);
	expect(100, 0, "nobody is served");
}

TEST(a_full_day_invents_no_outage)
{
	interrupt(SPAN_FAILED, SPAN_OVERFLOW, SPAN_NONE);
	expect(0, 20, "");
}

TEST(old_records_count_where_nothing_is_measured)
{
	add(10, "cc1", "leader", "cc1", "");
	add(50, "cc1", "outage", NULL, "'duration_ms':7000,'causes':['no-leader']");
	add(500, "cc3", "outage", NULL, "'duration_ms':50000");
	interrupt(SPAN_PASSED, SPAN_PASSED, SPAN_PASSED);
	expect(7, 0, "there was no leader");
}

TEST(an_outage_outlives_its_spans)
{
	add(50, "cc1", "outage", NULL, "'duration_ms':7000," NEW);
	measure("cc1", SPAN_PASSED, 100, NOW);
	expect(7, 50, "nobody was served");
}

TEST(the_events_of_a_wrong_clock_are_corrected)
{
	interrupt(SPAN_FAILED, SPAN_FAILED, SPAN_FAILED);
	FOR_EACH_IN (span, &timeline.spans)
		span->offset = span->observer == 2 ? 30000 : 0;
	add(110, "cc1", "leader", "cc1", NEW);
	add(201, "cc1", "leader", NULL, NEW);
	add(219, "cc1", "leader", "cc2", NEW);
	add(231, "cc3", "leader", NULL, NEW);
	add(249, "cc3", "leader", "cc2", NEW);
	expect(20, 0, "cc1 stopped leading");
}

TEST(a_change_of_members_is_no_failure)
{
	measure("cc2", SPAN_PASSED, 100, NOW);
	add(110, "cc3", "leader", "cc1", NEW);
	add(200, "cc2", "renamed", "alpha", "'former':'cc1'," NEW);
	add(300, "cc2", "leader", "alpha", NEW);
	add(400, "cc2", "node-lost", "cc3", NEW);
	add(401, "cc2", "node-lost", "cc4", NEW);
	add(499, "cc2", "apply", "cc2", "");
	add(500, "cc2", "removed", "cc3", NEW);
	add(500, "cc2", "removed", "cc4", NEW);
	expect(0, 0, "");
}

TEST(damaged_spans_are_ignored)
{
	add(300, "cc1", "failed", NULL, "'duration_ms':-1");
	add(300, "cc1", "failed", NULL, "'duration_ms':9223372036854775807");
	add(300, "cc1", "failed", NULL, "'offset_ms':-9223372036854775807");
	add(300, "cc1", "down", NULL, "'nodes':-3");
	add(300, "cc1", "later", NULL, "");
	FOR_EACH_ITEM (record, events)
		ck_assert_int_eq(span_from_json(record).result, SPAN_NONE);
}

TEST(a_removal_that_has_moved_something_is_listed)
{
	const char *const duties[] = {"leader", "address-taken"};

	FOR_EACH_OF (duty, duties) {
		measure("cc2", SPAN_PASSED, 100, NOW);
		add(110, "cc3", *duty, "cc3", NEW);
		add(400, "cc2", "node-lost", "cc3", NEW);
		add(401, "cc2", *duty, "cc2", NEW);
		add(499, "cc2", "apply", "cc2", "");
		add(500, "cc2", "removed", "cc3", NEW);
		expect(0, 0, "cc3 was removed from the cluster");
	}
}

TEST(a_contradiction_is_unknown)
{
	for (enum span_result result = SPAN_FAILED; result <= SPAN_UNREACHABLE;
	     result++) {
		interrupt(SPAN_PASSED_LOCALLY, result, result);
		expect(0, 20, "");
		interrupt(SPAN_ANSWERED, result, SPAN_DOWN);
		expect(0, 20, "");
		interrupt(SPAN_NONE, result, result);
		expect(20, 0, "nobody was served");
	}
	interrupt(SPAN_DOUBTED, SPAN_PASSED, SPAN_PASSED);
	add(110, "cc1", "address-taken", "cc1", NEW);
	add(221, "cc1", "address-released", "cc1", NEW);
	expect(0, 20, "cc1 gave up the virtual IP (unknown)");
	interrupt(SPAN_ISOLATED, SPAN_ANSWERED, SPAN_ANSWERED);
	expect(0, 20, "");
	interrupt(SPAN_NONE, SPAN_ANSWERED, SPAN_ANSWERED);
	expect(0, 0, "");
}

TEST(copies_of_a_span_count_once)
{
	interrupt(SPAN_NONE, SPAN_UNREACHABLE, SPAN_DOWN);
	measure("cc2", SPAN_UNREACHABLE, 200, 215);
	expect(0, 20, "");
}

TEST(an_outage_ends_with_the_first_pass)
{
	interrupt(SPAN_NONE, SPAN_FAILED, SPAN_FAILED);
	measure("cc1", SPAN_PASSED_LOCALLY, 219, 220);
	expect(19, 0, "nobody was served");
}

TEST(a_cluster_that_always_bars_its_nodes_has_outages_too)
{
	measure("cc2", SPAN_UNREACHABLE, 100, NOW);
	measure("cc1", SPAN_PASSED_LOCALLY, 100, 900);
	measure("cc1", SPAN_FAILED, 900, NOW);
	expect(100, 0, "nobody is served");
}

TEST(an_outage_that_version_0_9_0_has_recorded_stays_one)
{
	interrupt(SPAN_PASSED_LOCALLY, SPAN_UNREACHABLE, SPAN_UNREACHABLE);
	add(220, "cc1", "outage", NULL, "'duration_ms':20000," NEW);
	expect(20, 0, "nobody was served");
}

/* cc1 loses sight of the leader cc2 while cc3 has this result. */
static void
lose_leader(enum span_result third)
{
	interrupt(SPAN_PASSED, SPAN_NONE, third);
	add(110, "cc2", "leader", "cc2", NEW);
	add(201, "cc1", "node-lost", "cc2", NEW);
	add(203, "cc1", "leader", NULL, NEW);
}

TEST(a_node_that_another_still_sees_is_not_lost)
{
	lose_leader(SPAN_PASSED);
	expect(0, 0, "");
	lose_leader(SPAN_NONE);
	expect(0, 0, "cc2 (leader) was lost");
	lose_leader(SPAN_DOWN);
	expect(0, 0, "cc2 (leader) was lost");
}

TEST(a_node_is_lost_once_all_miss_it_together)
{
	lose_leader(SPAN_PASSED);
	add(300, "cc3", "node-lost", "cc2", NEW);
	expect(0, 0, "cc2 (leader) was lost");
	lose_leader(SPAN_PASSED);
	add(250, "cc1", "node-back", "cc2", NEW);
	add(300, "cc3", "node-lost", "cc2", NEW);
	expect(0, 0, "");
	lose_leader(SPAN_PASSED);
	add(250, "cc1", "started", "cc1", NEW);
	add(300, "cc3", "node-lost", "cc2", NEW);
	expect(0, 0, "");
}

TEST(a_boot_marks_only_its_own_node_as_down)
{
	static const struct cluster cluster;
	json_auto_t *analysis = NULL, *down = json_pack("[i, i]", 200000, 219000);

	interrupt(SPAN_DOWN, SPAN_PASSED, SPAN_PASSED);
	add(219, "cc1", "started", "cc1", NEW);
	add(219, "cc2", "started", "cc2", NEW);
	FOR_EACH_ITEM (event, events)
		timeline_add(event, &timeline);
	merge_timeline(&timeline);
	analysis = analysis_make(&timeline, &cluster, 0, NOW * INT64_C(1000), SIZE_MAX);
	ck_assert(json_equal(member(analysis, "nodes.cc1.away"), down));
	ck_assert_uint_eq(json_array_size(member(analysis, "nodes.cc2.away")), 0);
}

TEST(any_undisputed_answer_is_a_pass)
{
	ck_assert(span_has_passed(SPAN_PASSED));
	ck_assert(span_has_passed(SPAN_PASSED_LOCALLY));
	ck_assert(span_has_passed(SPAN_ANSWERED));
	for (enum span_result result = SPAN_DOUBTED; result <= SPAN_OVERFLOW; result++)
		ck_assert(!span_has_passed(result));
}

TEST(doubt_is_not_published_as_an_outage)
{
	ck_assert_ptr_eq(service_level_to_json(USERS_UNKNOWN), json_null());
	ck_assert_ptr_eq(service_level_to_json(USERS_DISPUTED), json_null());
	ck_assert_ptr_eq(service_level_to_json(USERS_NOT_SERVED), json_false());
	ck_assert_ptr_eq(service_level_to_json(USERS_SERVED), json_true());
}

/* A later cluster may be larger, so the majority is that of the span's own time. */
TEST_EACH(the_span_of_an_absent_node_keeps_the_size_of_the_cluster, 2)
{
	const struct span span = {.begin = 1000,
	    .end = 2000,
	    .result = _i ? SPAN_DOWN : SPAN_ISOLATED,
	    .nodes = 5};
	json_auto_t *record = span_to_json(&span, "cc1");

	ck_assert_int_eq(span_from_json(record).nodes, 5);
}

static void
expect_text(const char *wanted)
{
	static const struct cluster cluster = {
	    .node_count = 1, .nodes = {{.name = "cc1"}}};
	struct time_range range = {.until = NOW * INT64_C(1000)};
	json_auto_t *analysis = NULL, *list = NULL;

	FOR_EACH_ITEM (event, events)
		timeline_add(event, &timeline);
	merge_timeline(&timeline);
	analysis = analysis_make(&timeline, &cluster, 0, range.until, SIZE_MAX);
	range.analysis = analysis;
	list = availability_list_incidents(&range, SIZE_MAX);
	ck_assert_str_eq(member_string(json_array_get(list, 0), "text"), wanted);
}

/* cc1 is cut off, and the version of cc3 records no reason. */
TEST(the_reason_is_that_of_the_node_that_sees_most)
{
	const char *const reasons[] = {
	    "the majority was lost, since cc2 was unreachable, cc3 was unreachable",
	    "cc1 was unreachable", ""};

	interrupt(SPAN_FAILED, SPAN_FAILED, SPAN_FAILED);
	FOR_EACH_IN (span, &timeline.spans)
		if (span->result == SPAN_FAILED)
			span_set_reason(span->reason, reasons[span->observer]);
	expect_text("nobody was served (cc1 was unreachable)");
}

TEST(a_reason_outlives_its_spans)
{
	add(50, "cc1", "outage", NULL,
	    "'duration_ms':7000,'reason':'cmon on cc2 was hung'," NEW);
	measure("cc1", SPAN_PASSED, 100, NOW);
	expect_text("nobody was served (cmon on cc2 was hung)");
}

/*
 * Nodes go down and come back one after another, and meanwhile one misses the others.
 * That is the reason of the outage only if it has lasted longer than the downtime.
 */
TEST_EACH(a_reason_must_outlast_the_downtime, 4)
{
	static const struct {
		int64_t down, up;
		const char *text;
	} outages[] = {
	    {202, 900, "nobody was served for 11 min: nodes were down"},
	    {200, 898, "nobody was served for 11 min: nodes were down"},
	    {880, 900,
		"nobody was served for 11 min: nodes were down: cc1 was unreachable"},
	    {200, 220,
		"nobody was served for 11 min: nodes were down: cc1 was unreachable"},
	};
	const char *const names[] = {"cc2", "cc3"};
	json_auto_t *list = NULL;

	FOR_EACH_OF (name, names) {
		measure(*name, SPAN_PASSED, 100, 200);
		measure(*name, SPAN_FAILED, 200, outages[_i].down);
		measure(*name, SPAN_DOWN, outages[_i].down, outages[_i].up);
		measure(*name, SPAN_FAILED, outages[_i].up, 900);
		measure(*name, SPAN_PASSED, 900, NOW);
	}
	FOR_EACH_IN (span, &timeline.spans)
		if (span->result == SPAN_FAILED)
			span_set_reason(span->reason, "cc1 was unreachable");
	merge_timeline(&timeline);
	list = timeline_list(&timeline, 0);
	ck_assert_uint_eq(json_array_size(list), 1);
	ck_assert_str_eq(
	    member_string(json_array_get(list, 0), "text"), outages[_i].text);
}
