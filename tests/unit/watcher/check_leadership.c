/*
 * Who leads and who did: as one watcher follows it, and by the reports of all.
 */
#include <poll.h>
#include <unistd.h>

#include "base/member.h"
#include "descriptors.h"
#include "fake_cmon.h"
#include "host/promotion.h"
#include "http/headers.h"
#include "reported.h"
#include "unit.h"
#include "daemon/leadership.h"

static struct leadership leadership;
static const struct node *self;
static int listener, port;
static char request[128]; /* the last one that cc1 has received */

/*
 * Lets a second pass in which cc1 has this role, which more headers may follow. Returns
 * whether that is news.
 */
static bool
ask(const char *role)
{
	struct pollfd wait = {.fd = leadership.events, .events = POLLIN};
	int client;

	leadership_ask(&leadership, reported_cluster, self, port);
	client = accept(listener, NULL, NULL);
	ck_assert_int_eq(poll(&wait, 1, PATIENCE), 1);
	leadership_read(&leadership, reported_cluster);
	memset(request, 0, sizeof(request));
	ck_assert_int_gt(read(client, request, sizeof(request) - 1), 0);
	dprintf(client, "HTTP/1.1 200 OK\r\nX-Cmonha-Role: %s\r\n\r\n", role);
	close(client);
	ck_assert_int_eq(poll(&wait, 1, PATIENCE), 1);
	return leadership_read(&leadership, reported_cluster);
}

static void
watch_cc1(void)
{
	self = reported_cluster->nodes;
	reported_cluster->node_count = 1;
	address_parse("127.0.0.1", &reported_cluster->nodes[0].address);
	listener = fake_cmon_listen("127.0.0.1", &port);
	leadership_open(&leadership, NULL);
}

/* As watch_cc1(), but the watcher is that of cc2. */
static void
watch_cc1_from_cc2(void)
{
	watch_cc1();
	reported_cluster->nodes[1].address = self->address;
	self = &reported_cluster->nodes[1];
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, reported_begin, reported_end);
}

TEST(one_watcher)
{
	watch_cc1();
	ask("leader");
	ask("unknown");
	ask("leader");
	ck_assert_str_eq(leadership.name, "cc1");
	ck_assert_str_eq(leadership.before, "");
	ask("follower");
	ck_assert_str_eq(leadership.name, "");
	ck_assert_str_eq(leadership.before, "cc1");
	ask("leader");
	for (int i = 0; i <= LEADERSHIP_PATIENCE; i++) {
		ck_assert_str_eq(leadership.name, "cc1");
		ask("unknown");
	}
	ck_assert_str_eq(leadership.name, "");
}

TEST(a_renamed_leader_stays)
{
	static struct cluster after;

	after = *reported_cluster;
	snprintf(after.nodes[0].name, sizeof(after.nodes[0].name), "alpha");
	leadership = (struct leadership){.name = "cc1", .since = 7};
	leadership_follow_file(&leadership, reported_cluster, &after);
	ck_assert_str_eq(leadership.name, "alpha");
	ck_assert_int_eq(leadership.since, 7);
}

/* cc1 has booted since, and cc3 has not noticed yet. */
TEST(all_watchers)
{
	struct cluster_state state;
	json_t *found;

	reported_answer(0, false, true, ",\"leader\":{\"name\":\"cc2\",\"since\":900}");
	reported_answer(1, true, false,
	    ",\"leader\":{\"name\":\"cc2\",\"since\":500,\"before\":\"cc1\"}");
	reported_answer(2, false, false,
	    ",\"leader\":{\"name\":\"cc1\",\"since\":100,\"before\":\"cc3\"}");
	state = cluster_state_find(reported_cluster, reported_answers);
	found = cluster_state_leadership(&state);
	ck_assert_str_eq(member_string(found, "name"), "cc2");
	ck_assert_str_eq(member_string(found, "before"), "cc1");
	ck_assert_int_eq(json_integer_value(member(found, "since")), 500);
	json_decref(found);
}

TEST(the_web_ui_is_blamed_only_if_it_hides_the_leader)
{
	watch_cc1();
	ask("leader");
	ask("unknown");
	ck_assert(!leadership.lacks_ui);
	ask("unknown\r\n" HEADER_REASON ": ui-down\r\n" HEADER_LEADS ": yes");
	ck_assert(!leadership.lacks_ui);
	ask("unknown\r\n" HEADER_REASON ": ui-down");
	ck_assert(leadership.lacks_ui);
}

TEST(a_second_claim_counts_only_once_the_leader_is_silent)
{
	watch_cc1();
	snprintf(leadership.name, sizeof(leadership.name), "cc2");
	ck_assert(!ask("leader"));
	ck_assert(ask("leader"));
	ck_assert_str_eq(leadership.name, "cc1");
}

TEST(unanswered_queries_are_counted_and_closed)
{
	int descriptors;

	watch_cc1();
	descriptors = descriptors_count();
	ask("leader");
	for (int i = 0; i < 3; i++)
		leadership_ask(&leadership, reported_cluster, self, port);
	ck_assert_int_eq(leadership.own_silence, 3);
	ck_assert_int_eq(leadership.silences[0], 3);
	ck_assert_int_eq(descriptors_count(), descriptors + 1);
}

TEST_EACH(the_drain_of_another_node_is_remembered_until_its_end, 2)
{
	bool has_ended = _i;
	AUTO_FREE char *drained =
	    format_string("follower\r\n" HEADER_DRAINED ": %lld\r\n" HEADER_DRAIN
			  ": {\"author\":\"ann\",\"reason\":\"disk\"}",
		(long long)time(NULL) + (has_ended ? -3600 : 3600));
	json_auto_t *drains = NULL;

	watch_cc1_from_cc2();
	ck_assert(ask(drained));
	ck_assert(!ask(drained));
	drains = leadership_find_drains(&leadership);
	ck_assert_uint_eq(json_object_size(drains), !has_ended);
	ck_assert(has_ended || member_is(drains, "cc1.author", "ann"));
	ck_assert(has_ended || member_is(drains, "cc1.reason", "disk"));
}

TEST(a_silence_moves_with_its_node)
{
	static struct cluster after;

	address_parse("10.0.0.102", &reported_cluster->nodes[1].address);
	address_parse("10.0.0.103", &reported_cluster->nodes[2].address);
	after = *reported_cluster;
	after.nodes[1] = reported_cluster->nodes[2];
	after.nodes[2] = reported_cluster->nodes[1];
	leadership = (struct leadership){.silences = {0, 40, 0}};
	leadership_follow_file(&leadership, reported_cluster, &after);
	ck_assert_int_eq(leadership.silences[1], 0);
	ck_assert_int_eq(leadership.silences[2], 40);
}

#define PROMOTED(time, reason)                                                         \
	"unknown\r\n" HEADER_PROMOTED ": " #time "\r\n" HEADER_REASON ": " reason

static const struct {
	int64_t promoted; /* this node */
	const char *response, *successor;
} promotions[] = {
    {100, PROMOTED(200, "serving"), "cc1"},
    {0, PROMOTED(200, "leader"), "cc1"},
    {300, PROMOTED(200, "serving"), ""},
    {NOT_PRIMARY, PROMOTED(200, "serving"), ""},
    {100, PROMOTED(200, "refused"), ""},
    {100, PROMOTED(200, "serving") "\r\n" HEADER_DRAINED ": 9000000000", ""},
};

TEST_EACH(only_a_later_primary_that_can_serve_replaces_this_one, COUNT_OF(promotions))
{
	watch_cc1_from_cc2();
	leadership.promoted = promotions[_i].promoted;
	ask(promotions[_i].response);
	ck_assert_str_eq(leadership.successor, promotions[_i].successor);
}

TEST(a_successor_counts_until_it_reports_no_later_promotion)
{
	watch_cc1_from_cc2();
	ask(PROMOTED(200, "serving"));
	ask(PROMOTED(200, "refused"));
	ck_assert_str_eq(leadership.successor, "cc1");
	ask("unknown\r\n" HEADER_REASON ": serving");
	ck_assert_str_eq(leadership.successor, "");
}

TEST(the_request_names_the_cluster)
{
	watch_cc1();
	ask("leader");
	ck_assert_str_eq(request, "HEAD /leader?cluster=10.0.0.200 HTTP/1.0\r\n\r\n");
	reported_cluster->vips.count = 0;
	ask("leader");
	ck_assert_str_eq(request, "HEAD /leader?cluster=127.0.0.1 HTTP/1.0\r\n\r\n");
}
