/*
 * When s9s is run, given what the other nodes report and what became of earlier logins.
 */
#include "fake_cmon.h"
#include "lister/lister.h"
#include "probe/timing.h"
#include "scratch.h"

static struct config *config;
static struct fake_cmon check; /* of every other node */
static struct lister lister;
static struct listing listing;

/* The client adds a line to a file for each of its runs. */
static void
client_says(const char *status, int exit_status)
{
	AUTO_FREE char *script = format_string(
	    "#!/bin/sh\necho >>%s\n"
	    "echo '{\"request_status\": \"%s\", \"controllers\": []}'\nexit %d\n",
	    scratch_path("runs"), status, exit_status);

	scratch_put("bin/s9s", script, 0755);
}

static void
expect_runs(size_t count)
{
	AUTO(text) runs = {0};

	file_read(scratch_path("runs"), FILE_LIMIT, &runs);
	ck_assert_uint_eq(runs.length, count);
}

static void
set_nodes(size_t count)
{
	config->cluster.node_count = count;
	for (size_t i = 0; i < count; i++) {
		struct node *node = &config->cluster.nodes[i];

		snprintf(node->name, sizeof(node->name), "cc%zu", i + 1);
		node->address = address_loopback;
		node->roles = NODE_CONTROLLER;
	}
}

static void
begin(void)
{
	fake_cmon_open(&check, "");
	check.is_check = true;
	fake_cmon_start(&check);
	config = allocate(sizeof(*config));
	config->cluster.check_port = check.port;
	config->cluster.deadline = PATIENCE;
	snprintf(config->name, sizeof(config->name), "cc1");
	snprintf(config->cluster.s9s_home, PATH_MAX, "%s", scratch_path("home"));
	set_nodes(3);
	setenv("PATH", scratch_path("bin"), 1);
	client_says("Ok", 0);
	lister_init(&lister, config);
}

static void
end(void)
{
	if (!check.stop)
		fake_cmon_stop(&check);
	free(config);
}

static const struct {
	size_t nodes;
	const char *status; /* of each of the others */
	enum lister_result result;
} others[] = {
    {3, "{\"s9s\": {\"refusals\": 0, \"running\": false}}", LISTER_RAN},
    {3, "{}", LISTER_RAN}, /* an earlier version */
    {2, "{\"s9s\": {\"running\": true}}", LISTER_RAN},
    {3, "{\"s9s\": {\"running\": true}}", LISTER_NOT_NOW},
    {2, "{\"s9s\": {\"refusals\": 1}}", LISTER_RAN},
    {2, "{\"s9s\": {\"refusals\": 1, \"running\": true}}", LISTER_NOT_NOW},
    {3, "{\"s9s\": {\"refusals\": 1}}", LISTER_REFUSED},
    {5, "no status", LISTER_RAN},
};

START_TEST(logins_of_other_nodes_count)
{
	set_nodes(others[_i].nodes);
	fake_cmon_reply_json(&check, others[_i].status);
	ck_assert_int_eq(lister_ask(&lister, &listing), others[_i].result);
	expect_runs(others[_i].result == LISTER_RAN);
}
END_TEST

START_TEST(refusals_of_nodes_that_are_down_are_remembered)
{
	fake_cmon_reply_json(&check, "{\"s9s\": {\"refusals\": 1}}");
	lister_ask(&lister, &listing);
	fake_cmon_stop(&check);
	ck_assert_int_eq(lister_ask(&lister, &listing), LISTER_REFUSED);
	ck_assert_ptr_nonnull(strstr(listing.reply.detail, "on cc2, cc3;"));
}
END_TEST

START_TEST(a_refusal_lasts_until_the_credentials_change)
{
	client_says("AccessDenied", 3);
	ck_assert_int_eq(lister_ask(&lister, &listing), LISTER_RAN);
	scratch_put("home/.s9s/s9s.conf", "[global]\n# controller=\n\n", 0600);
	scratch_put("home/.s9s/s9s.state", "{}\n", 0600);
	ck_assert_int_eq(lister_ask(&lister, &listing), LISTER_REFUSED);
	expect_runs(1);
	scratch_put("home/.s9s/dba.key", "new\n", 0600);
	ck_assert_int_eq(lister_ask(&lister, &listing), LISTER_RAN);
	expect_runs(2);
}
END_TEST

START_TEST(an_election_is_no_refusal)
{
	client_says("Redirect", 3);
	for (int i = 0; i < 5; i++)
		lister_ask(&lister, &listing);
	expect_runs(5);
}
END_TEST

/* The leader may have changed between the login and the request for the list. */
START_TEST(a_lost_session_gets_one_more_try)
{
	lister_ask(&lister, &listing);
	client_says("AuthRequired", 3);
	for (int i = 0; i < 5; i++)
		lister_ask(&lister, &listing);
	expect_runs(1 + FAILED_LOGINS_MAX);
}
END_TEST

START_TEST(one_failure_does_not_end_a_list)
{
	lister_ask(&lister, &listing);
	client_says("ConnectError", 5);
	lister_ask(&lister, &listing);
	ck_assert(!listing.has_list);
	listing_read(config, &listing);
	ck_assert(listing.has_list);
	ck_assert_int_ge(listing.expires - listing.asked, LIST_LIFE_MS);
}
END_TEST

START_TEST(followers_hurry_only_without_a_leader)
{
	struct listing last = {
	    .has_list = true, .reply = {.role = ROLE_FOLLOWER, .shows_ha = true}};
	struct list_demand demand = {.needs_list = true};

	ck_assert_int_eq(lister_pause(&last, demand, true), 10000);
	ck_assert_int_eq(lister_pause(&last, demand, false), 1000);
	last.reply.role = ROLE_LEADER;
	ck_assert_int_eq(lister_pause(&last, demand, true), 2500);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("lister");
	TCase *cases = tcase_create("all");

	tcase_add_unchecked_fixture(cases, scratch_create, scratch_remove);
	tcase_add_checked_fixture(cases, scratch_empty, NULL);
	tcase_add_checked_fixture(cases, begin, end);
	tcase_add_loop_test(cases, logins_of_other_nodes_count, 0, COUNT_OF(others));
	tcase_add_test(cases, refusals_of_nodes_that_are_down_are_remembered);
	tcase_add_test(cases, a_refusal_lasts_until_the_credentials_change);
	tcase_add_test(cases, an_election_is_no_refusal);
	tcase_add_test(cases, a_lost_session_gets_one_more_try);
	tcase_add_test(cases, one_failure_does_not_end_a_list);
	tcase_add_test(cases, followers_hurry_only_without_a_leader);
	suite_add_tcase(suite, cases);
	return suite;
}
