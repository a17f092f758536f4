/*
 * The events of all nodes in one list: their order, what several nodes have seen,
 * outages that one node has misjudged, and the reports of hostile nodes.
 */
#include "base/member.h"
#include "events.h"
#include "history/merge.h"
#include "history/timeline.h"
#include "unit.h"

/* Lines of the second, the sentence, and how many nodes have seen it. */
static void
expect(const char *wanted)
{
	AUTO(timeline) merged = merge();
	json_auto_t *timeline = timeline_list(&merged, 0);
	AUTO(text) lines = {0};

	FOR_EACH_ITEM (entry, timeline)
		text_addf(&lines, "%lld %s [%zu]\n",
		    member_integer(entry, "time_ms") / 1000,
		    member_string(entry, "text"),
		    json_array_size(member(entry, "seen_by")));
	ck_assert_str_eq(text_string(&lines), wanted);
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(a_failover_is_told_once)
{
	add(10, "cc2", "node-lost", "cc1", "");
	add(11, "cc2", "address-taken", "cc2", "");
	add(12, "cc2", "leader", NULL, "");
	add(17, "cc2", "leader", "cc3", "");
	add(17, "cc2", "outage", NULL,
	    "'duration_ms':6600,'causes':['no-holder','no-leader']");
	add(11, "cc3", "node-lost", "cc1", "");
	add(13, "cc3", "leader", NULL, "");
	add(18, "cc3", "leader", "cc3", "");
	add(90, "cc1", "started", "cc1", "'served_until_ms':2000");
	add(91, "cc1", "leader", "cc3", "");
	expect(
	    "10 cc1 does not answer [2]\n"
	    "11 cc2 took the virtual IP [1]\n"
	    "12 there is no leader [2]\n"
	    "17 cc3 is the leader [2]\n"
	    "17 nobody was served for 7 s: no node had the virtual IP, there was no leader [1]\n"
	    "90 cc1 started [1]\n");
}

TEST(a_repetition_is_no_duplicate)
{
	for (int second = 10; second <= 14; second += 4) {
		add(second, "cc2", "node-lost", "cc1", "");
		add(second + 1, "cc3", "node-lost", "cc1", "");
	}
	add(60, "cc4", "node-lost", "cc1", "");
	expect("10 cc1 does not answer [2]\n14 cc1 does not answer [2]\n"
	       "60 cc1 does not answer [1]\n");
}

TEST(a_node_that_was_cut_off_saw_no_outage_of_the_cluster)
{
	add(108, "cc2", "outage", NULL, "'duration_ms':8000");
	add(160, "cc2", "address-released", "cc2",
	    "'served_since_ms':108000,'served_until_ms':160000");
	add(161, "cc1", "outage", NULL, "'duration_ms':61000");
	expect(
	    "108 nobody was served for 8 s [1]\n160 cc2 gave up the virtual IP [1]\n");
}

TEST(an_outage_begins_when_the_last_node_went_down)
{
	add(1000, "cc1", "outage", NULL,
	    "'duration_ms':900000,'causes':['down','no-leader']");
	add(1100, "cc2", "started", "cc2", "'served_until_ms':700000");
	/* Service after the outage says nothing about it. */
	add(2000, "cc3", "started", "cc3", "'served_until_ms':1500000");
	expect("1000 nobody was served for 5 min: nodes were down [1]\n"
	       "1100 cc2 started [1]\n2000 cc3 started [1]\n");
}

TEST(copies_count_once)
{
	for (int copy = 0; copy < 3; copy++) {
		add(10, "cc2", "node-lost", "cc1", "");
		add(10, "cc3", "node-lost", "cc1", "");
		add(10, "cc3", "drain", "cc3", "");
		add(17, "cc2", "outage", NULL, "'duration_ms':7000");
	}
	expect("10 cc1 does not answer [2]\n10 cc3 was drained [1]\n"
	       "17 nobody was served for 7 s [1]\n");
}

TEST(outages_that_overlap_are_one_and_others_are_not)
{
	add(20, "cc1", "outage", NULL, "'duration_ms':10000");
	add(21, "cc2", "outage", NULL, "'duration_ms':10000");
	add(25, "cc3", "outage", NULL, "'duration_ms':2000");
	expect("21 nobody was served for 11 s [2]\n25 nobody was served for 2 s [1]\n");
}

/* The node that served meanwhile is dead, and only a backup knows until when it did. */
TEST(a_backup_corrects_a_node_that_was_cut_off)
{
	add(150, "cc3", "node-lost", "cc2", "'served_until_ms':150000");
	add(165, "cc1", "outage", NULL, "'duration_ms':65000");
	expect("150 cc2 does not answer [1]\n165 nobody was served for 15 s [1]\n");
}

TEST(a_new_node_ends_an_outage_but_not_an_installation)
{
	add(10, "cc1", "outage", NULL, "'causes':['down']");
	add(900, "cc2", "started", "cc2", "'served_until_ms':700000");
	add(1000, "cc4", "outage", NULL, "'causes':['down']");
	expect(
	    "900 cc2 started [1]\n1000 nobody was served for 5 min: nodes were down [1]\n");
}

/* All of these names are in use until second 500, which is one too many. */
TEST(a_name_too_many_loses_only_its_own_later_records)
{
	AUTO(timeline) merged = {0};
	json_auto_t *listed = NULL;

	for (int i = 0; i <= SLOTS; i++) {
		AUTO_FREE char *name = format_string("n%d", i);

		add(10 + i, name, "drain", name, "");
		add(500 + i, name, "undrain", name, "");
	}
	merged = merge();
	listed = timeline_list(&merged, 0);
	ck_assert_uint_eq(json_array_size(listed), 2 * SLOTS + 1);
	FOR_EACH_ITEM (event, listed)
		ck_assert(json_equal(member(event, "node"),
		    json_array_get(member(event, "seen_by"), 0)));
}

TEST(strange_reports)
{
	json_array_append_new(events, json_integer(7));
	add(1, "a", "leader", "b", "'time_ms':'x'");
	add(1, "a", "leader", "b", "'time_ms':9223372036854775807");
	add(1, "a", "leader", "b", "'observer':[]");
	add(2, "a", "outage", NULL, "'duration_ms':9223372036854775807");
	add(3, "a", "later", "b", "'reason':'\\u001b[2J','causes':[1],'seen_by':7");
	expect("3 b later: ?[2J [1]\n");
}

static const struct {
	int64_t milliseconds;
	const char *words;
} durations[] = {
    {-5, "0 s"},
    {59999, "59 s"},
    {60000, "1 min"},
    {95000, "1 min 35 s"},
    {3599999, "59 min"},
    {12000000, "3 h 20 min"},
    {172799999, "47 h 59 min"},
    {172800000, "2 days"},
};

TEST_EACH(durations_in_words, COUNT_OF(durations))
{
	json_t *object = json_object();

	event_words_set_time(object, 0, durations[_i].milliseconds);
	ck_assert_str_eq(json_string_value(json_object_get(object, "duration")),
	    durations[_i].words);
	json_decref(object);
}
